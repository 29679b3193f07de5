import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Payload, PayloadCodec } from '@temporalio/common';
import { z } from 'zod';
import { collect } from '../collect.ts';
import { listenAt } from '../listen.ts';
import { codecRefusal, codecRequest, cookieName, isSiteOf, type CodecCallers } from './codec-callers.ts';
import { createPayloadCodec } from './codec.ts';
import type { PayloadKeyring } from './keyring.ts';
import { isPass, makePass } from './pass.ts';

/** Temporal's protocol for codec servers encodes bytes in base64. */
const bytes = z.base64().transform((text): Uint8Array => Buffer.from(text, 'base64'));
const request = z.object({
  payloads: z
    .array(z.object({ metadata: z.record(z.string(), bytes).default({}), data: bytes.default(Buffer.alloc(0)) }))
    .max(10_000),
});

const largestRequest = 16 * 1024 * 1024;

/** How long a browser stays logged in after opening the link of `cke-client web-ui`. */
const loginSeconds = 12 * 3_600;

export interface CodecServerOptions {
  keyring: PayloadKeyring;
  callers: CodecCallers;
}

/**
 * Serves `POST /decode` and `/encode` for the Web UI and the temporal CLI, at the address in the setting `temporal.codec_server`. It is a
 * decryption oracle: `codec-callers.ts` says whom it answers. `GET /<pass>`, the link that `cke-client web-ui` prints, logs a browser in
 * and redirects it to the Web UI.
 * @throws CkeError SettingsInvalid if it can't listen at that address
 */
export function serveCodec(options: CodecServerOptions): Promise<Server> {
  const { callers } = options;
  const server = createServer((asked, answer) => {
    respond({ ...options, asked, answer }).catch(() => answer.writeHead(500).end());
  });
  return listenAt(server, { setting: 'temporal.codec_server', address: callers.address });
}

interface Exchange extends CodecServerOptions {
  asked: IncomingMessage;
  answer: ServerResponse;
}

async function respond(exchange: Exchange): Promise<void> {
  const { keyring, callers, asked, answer } = exchange;
  const { origin } = asked.headers;
  // Refusals get CORS headers, too: otherwise a browser hides the reason for the refusal.
  if (origin !== undefined && isSiteOf(callers.ui, origin)) allow(answer, origin, asked);
  const refusal = await codecRefusal(asked, callers, keyring);
  if (refusal !== undefined) return void answer.writeHead(403, { 'content-type': 'text/plain' }).end(`${refusal}\n`);
  if (asked.method === 'OPTIONS') return void answer.writeHead(204).end();
  if (asked.method === 'GET') return logIn(exchange);
  const codec = createPayloadCodec(keyring);
  const convert = { '/decode': decodeEach(codec), '/encode': codec.encode.bind(codec) }[codecRequest(asked).path];
  if (asked.method !== 'POST' || convert === undefined) return void answer.writeHead(404).end();
  const parsed = request.safeParse(await bodyOf(asked));
  if (!parsed.success) return void answer.writeHead(400).end();
  const payloads = await convert(parsed.data.payloads);
  answer.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ payloads: payloads.map(asJson) }));
}

/**
 * Sets the login cookie. The Web UI's pages send it, since all ports of a host count as one site. Pages of other sites can't send it, and
 * no script can read it.
 */
async function logIn({ keyring, callers: { ui }, asked, answer }: Exchange): Promise<void> {
  const { path, token = '' } = codecRequest(asked);
  if (ui === undefined || path !== '' || !(await isPass(token, 'link', keyring)))
    return void answer.writeHead(404).end();
  const pass = makePass({ use: 'cookie', until: Date.now() + loginSeconds * 1000 }, await keyring.current());
  // Limited to these paths, so that other servers on the same host, such as the Web UI's own, don't get the cookie.
  const cookies = ['/decode', '/encode'].map(
    (place) => `${cookieName}=${pass}; Path=${place}; Max-Age=${loginSeconds}; HttpOnly; SameSite=Strict`,
  );
  const headers = { location: ui, 'cache-control': 'no-store', 'referrer-policy': 'no-referrer' };
  answer.writeHead(303, { ...headers, 'set-cookie': cookies }).end();
}

/** A payload that cannot be decrypted is returned unchanged, so that the other payloads are still shown. */
function decodeEach(codec: PayloadCodec): PayloadCodec['decode'] {
  return (payloads) =>
    Promise.all(
      payloads.map((one) =>
        codec.decode([one]).then(
          ([clear = one]) => clear,
          () => one,
        ),
      ),
    );
}

function allow(answer: ServerResponse, origin: string, { headers }: IncomingMessage): void {
  answer.setHeader('access-control-allow-origin', origin);
  answer.setHeader('vary', 'origin');
  answer.setHeader('access-control-allow-methods', 'POST, OPTIONS');
  answer.setHeader('access-control-allow-headers', headers['access-control-request-headers'] ?? 'content-type');
  answer.setHeader('access-control-allow-credentials', 'true');
}

async function bodyOf(asked: IncomingMessage): Promise<unknown> {
  const tooLong = () => new Error(`more than ${largestRequest} bytes`);
  try {
    return JSON.parse((await collect(asked, { mostBytes: largestRequest, tooLong })).toString());
  } catch {
    return undefined;
  }
}

function asJson({ metadata, data }: Payload): object {
  const entries = Object.entries(metadata ?? {}).map(([name, value]) => [name, base64(value)]);
  return { metadata: Object.fromEntries(entries), data: base64(data ?? Buffer.alloc(0)) };
}

function base64(value: Uint8Array): string {
  return Buffer.from(value).toString('base64');
}

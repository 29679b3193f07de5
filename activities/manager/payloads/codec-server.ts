import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Payload, PayloadCodec } from '@temporalio/common';
import { z } from 'zod';
import { readStreamWithLimit } from '../../read-stream.ts';
import { listenAt } from '../listen.ts';
import {
  codecRefusal,
  parseCodecRequest,
  cookieName,
  isWebUiOrigin,
  type CodecAccessSettings,
} from './codec-callers.ts';
import { createPayloadCodec } from './codec.ts';
import type { PayloadKeyring } from './keyring.ts';
import { isValidPass, makePass } from './pass.ts';

/** Temporal's protocol for codec servers encodes bytes in base64. */
const base64BytesSchema = z.base64().transform((text): Uint8Array => Buffer.from(text, 'base64'));
const requestSchema = z.object({
  payloads: z
    .array(
      z.object({
        metadata: z.record(z.string(), base64BytesSchema).default({}),
        data: base64BytesSchema.default(Buffer.alloc(0)),
      }),
    )
    .max(10_000),
});

const maxRequestBytes = 16 * 1024 * 1024;

/** How long a browser stays logged in after opening the link of `cke-client web-ui`. */
const loginSeconds = 12 * 3_600;

export interface CodecServerOptions {
  keyring: PayloadKeyring;
  callers: CodecAccessSettings;
}

/**
 * Serves `POST /decode` and `/encode` for the Web UI and the temporal CLI, at the address in the setting `temporal.codec_server`. The
 * server decrypts any payload that it is sent, so `codec-callers.ts` restricts who may call it. `cke-client web-ui` prints a link of the
 * form `/<pass>`, where the pass is an expiring signed token. Opening the link logs the browser in and redirects it to the Web UI.
 * @throws CkeError SettingsInvalid if the server can't listen at the configured address
 */
export function serveCodec(options: CodecServerOptions): Promise<Server> {
  const { callers } = options;
  const server = createServer((request, response) => {
    respond({ ...options, request, response }).catch(() => response.writeHead(500).end());
  });
  return listenAt(server, { setting: 'temporal.codec_server', address: callers.address });
}

interface Exchange extends CodecServerOptions {
  request: IncomingMessage;
  response: ServerResponse;
}

async function respond(exchange: Exchange): Promise<void> {
  const { keyring, callers, request, response } = exchange;
  const { origin } = request.headers;
  // Refusals get CORS headers, too: otherwise a browser hides the reason for the refusal.
  if (origin !== undefined && isWebUiOrigin(callers.ui, origin)) setCorsHeaders(response, origin, request);
  const refusal = await codecRefusal(request, callers, keyring);
  if (refusal !== undefined) return void response.writeHead(403, { 'content-type': 'text/plain' }).end(`${refusal}\n`);
  if (request.method === 'OPTIONS') return void response.writeHead(204).end();
  if (request.method === 'GET') return logIn(exchange);
  const codec = createPayloadCodec(keyring);
  const convert = { '/decode': decodeEach(codec), '/encode': codec.encode.bind(codec) }[
    parseCodecRequest(request).path
  ];
  if (request.method !== 'POST' || convert === undefined) return void response.writeHead(404).end();
  const parsed = requestSchema.safeParse(await bodyOf(request));
  if (!parsed.success) return void response.writeHead(400).end();
  const payloads = await convert(parsed.data.payloads);
  response
    .writeHead(200, { 'content-type': 'application/json' })
    .end(JSON.stringify({ payloads: payloads.map(asJson) }));
}

/**
 * Sets the login cookie. Browsers send the cookie from the Web UI's pages, because all ports of a host count as one site. Browsers do not
 * send it from other sites, and scripts cannot read it.
 */
async function logIn({ keyring, callers: { ui }, request, response }: Exchange): Promise<void> {
  const { path, token = '' } = parseCodecRequest(request);
  if (ui === undefined || path !== '' || !(await isValidPass(token, 'link', keyring)))
    return void response.writeHead(404).end();
  const pass = makePass({ use: 'cookie', until: Date.now() + loginSeconds * 1000 }, await keyring.current());
  // The cookie is limited to these paths, so that other servers on the same host, such as the Web UI's server, don't receive it.
  const cookies = ['/decode', '/encode'].map(
    (cookiePath) => `${cookieName}=${pass}; Path=${cookiePath}; Max-Age=${loginSeconds}; HttpOnly; SameSite=Strict`,
  );
  const headers = { location: ui, 'cache-control': 'no-store', 'referrer-policy': 'no-referrer' };
  response.writeHead(303, { ...headers, 'set-cookie': cookies }).end();
}

/** A payload that cannot be decrypted is returned unchanged, so that the other payloads are still shown. */
function decodeEach(codec: PayloadCodec): PayloadCodec['decode'] {
  return (payloads) =>
    Promise.all(
      payloads.map((one) =>
        codec.decode([one]).then(
          ([decrypted = one]) => decrypted,
          () => one,
        ),
      ),
    );
}

function setCorsHeaders(response: ServerResponse, origin: string, { headers }: IncomingMessage): void {
  response.setHeader('access-control-allow-origin', origin);
  response.setHeader('vary', 'origin');
  response.setHeader('access-control-allow-methods', 'POST, OPTIONS');
  response.setHeader('access-control-allow-headers', headers['access-control-request-headers'] ?? 'content-type');
  response.setHeader('access-control-allow-credentials', 'true');
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const tooLong = () => new Error(`more than ${maxRequestBytes} bytes`);
  try {
    return JSON.parse((await readStreamWithLimit(request, { maxBytes: maxRequestBytes, tooLong })).toString());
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

import { execFileSync } from 'node:child_process';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { postWebhook, signatureOf, type Delivery } from './post.ts';
import { webhookTarget } from './target.ts';

interface ReceivedRequest {
  method: string | undefined;
  headers: IncomingMessage['headers'];
  body: string;
}

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

/** Starts a real local server that responds with `handler`, and records the requests. */
async function startReceiver(handler: RequestListener, tls?: { key: string; cert: string }) {
  const requests: ReceivedRequest[] = [];
  const listener: RequestListener = (request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      requests.push({ method: request.method, headers: request.headers, body });
      handler(request, response);
    });
  };
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { requests, port: (server.address() as AddressInfo).port };
}

/** Creates a self-signed certificate for `name`, which only the test trusts. */
function testCertificate(name: string): { key: string; cert: string } {
  const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`];
  const argv = [
    'req',
    '-x509',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-days',
    '1',
    ...subject,
  ];
  const text = execFileSync('openssl', [...argv, '-keyout', '-', '-out', '-'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  }).toString();
  const [key = ''] = /-----BEGIN PRIVATE KEY-----[\s\S]*?-----END PRIVATE KEY-----/u.exec(text) ?? [];
  const [cert = ''] = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/u.exec(text) ?? [];
  return { key, cert };
}

const ok: RequestListener = (_request, response) => response.end('thanks');
const delivery = (url: string, overrides: Partial<Delivery> = {}): Delivery => ({
  name: 'chat',
  url,
  id: 'delivery-1',
  event: 'blocked',
  body: '{"cluster":"prod"}',
  now: 1_767_225_600_000,
  ...overrides,
});
const errorTextOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) =>
      error instanceof CkeError
        ? `${error.complaint.remedy}: ${error.message} (${error.complaint.got ?? ''})`
        : String(error),
  );

describe('delivery to a webhook receiver', () => {
  test('the receiver gets a JSON POST with the event, a stable delivery id and a verifiable signature', async () => {
    const { requests, port } = await startReceiver(ok);
    await postWebhook(delivery(`http://127.0.0.1:${port}/hook`, { signingKey: 'shared' }));
    const [call] = requests;
    expect(call).toMatchObject({ method: 'POST', body: '{"cluster":"prod"}' });
    expect(call?.headers).toMatchObject({
      'content-type': 'application/json',
      'cke-event': 'blocked',
      'cke-delivery': 'delivery-1',
      'cke-signature': `t=1767225600,v1=${signatureOf({ signingKey: 'shared', at: 1_767_225_600, body: call?.body ?? '' })}`,
    });
    expect(call?.headers['cke-signature']).toContain('v1=1f41ebf33afd6a38');
  });

  test('no signature is sent without a signing key', async () => {
    const { requests, port } = await startReceiver(ok);
    await postWebhook(delivery(`http://127.0.0.1:${port}/`));
    expect(requests[0]?.headers['cke-signature']).toBeUndefined();
  });

  test('TLS is verified', async () => {
    const pair = testCertificate('localhost');
    const { requests, port } = await startReceiver(ok, pair);
    expect(await errorTextOf(postWebhook(delivery(`https://localhost:${port}/`)))).toMatch(
      /retry: .* could not be called: (DEPTH_ZERO_)?SELF_SIGNED/,
    );
    await postWebhook(delivery(`https://localhost:${port}/`, { ca: pair.cert }));
    expect(requests).toHaveLength(1);
  });
});

describe('a webhook is never called if its URL is', () => {
  test.each([
    ['plain http to another machine', 'http://10.0.0.9/hook', 'http://10.0.0.9 is not https'],
    ['a metadata service', 'http://169.254.169.254/latest', '169.254.169.254 is in the linkLocal address range'],
    ['a metadata service by IPv6', 'https://[fd00:ec2::254]/', 'fd00:ec2::254 is in the metadata address range'],
    ['a metadata service as IPv4 in IPv6', 'https://[::ffff:169.254.169.254]/', 'is in the linkLocal address range'],
    ['a metadata service in decimal', 'https://2852039166/', '169.254.169.254 is in the linkLocal address range'],
    ['link-local IPv6', 'https://[fe80::1]/', 'fe80::1 is in the linkLocal address range'],
    ['the unspecified address 0.0.0.0', 'http://0.0.0.0/', '0.0.0.0 is in the unspecified address range'],
    ['a file', 'file:///etc/passwd', 'not a URL with a host'],
    ['a URL with credentials', 'https://me:secret@10.0.0.9/', 'credentials'],
    ['a host name without a scheme', 'chat.example', 'not a URL with a host'],
  ])('%s', async (_case, url, because) => {
    // Only the check runs, so that nothing is sent to these addresses even if the check is broken.
    const complaint = await errorTextOf(webhookTarget('chat', url));
    expect(complaint).toContain(because);
    expect(complaint).not.toContain('secret@');
  });

  test('denied, although a receiver listens there', async () => {
    const { requests, port } = await startReceiver(ok);
    await expect(postWebhook(delivery(`http://me:secret@127.0.0.1:${port}/`))).rejects.toMatchObject({
      complaint: { code: 'NotificationFailed', remedy: 'never' },
    });
    expect(requests).toEqual([]);
  });
});

describe('delivery fails with a clear error when the receiver', () => {
  test.each<[string, RequestListener, string]>([
    [
      'is down for a while',
      (_request, response) => void response.writeHead(503).end(),
      'retry: the webhook chat answered 503',
    ],
    [
      'refuses the request',
      (_request, response) => void response.writeHead(403).end(),
      'never: the webhook chat answered 403',
    ],
    [
      'redirects',
      (_request, response) => void response.writeHead(302, { location: '/elsewhere' }).end(),
      'never: the webhook chat answered 302, a redirect, which is not followed',
    ],
    [
      'sends too long a response',
      (_request, response) => void response.end('x'.repeat(70_000)),
      'retry: the webhook chat could not be called: its answer is longer than 64 KiB',
    ],
    [
      'breaks the connection',
      (request) => void request.socket.destroy(),
      'retry: the webhook chat could not be called',
    ],
    ['never answers', () => undefined, 'retry: the webhook chat could not be called: no answer within 5 s'],
  ])(
    '%s',
    async (_case, handler, because) => {
      const { requests, port } = await startReceiver(handler);
      expect(await errorTextOf(postWebhook(delivery(`http://127.0.0.1:${port}/hook-with-token`)))).toContain(because);
      expect(requests).toHaveLength(1);
    },
    15_000,
  );

  test('is not listening; the error omits the URL, which may contain a token', async () => {
    const complaint = await errorTextOf(postWebhook(delivery('http://127.0.0.1:1/hook-with-token')));
    expect(complaint).toContain('ECONNREFUSED');
    expect(complaint).not.toContain('token');
  });
});

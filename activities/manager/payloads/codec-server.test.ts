import { type IncomingMessage, request as httpRequest, type Server } from 'node:http';
import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CodecAccessSettings, codecRefusal, defaultGateway } from './codec-callers.ts';
import { createPayloadCodec } from './codec.ts';
import { serveCodec } from './codec-server.ts';
import type { PayloadKeys } from './key-file.ts';
import { createPayloadKeyring } from './keyring.ts';
import { makePass } from './pass.ts';

const keyOf = (id: string) => ({ id, secret: Buffer.alloc(32, id) });
const key = keyOf('a');
const keysOf = (current: string, ids = [current]) => ({
  current,
  keys: Object.fromEntries(ids.map((id) => [id, keyOf(id).secret.toString('base64')])),
});

/** The keyring of a machine whose key file has only the key `a`. Vault may have a newer key: `latest` is Vault's current key. */
function keyringOf(latest = 'a') {
  let file: PayloadKeys = keysOf('a');
  return createPayloadKeyring({
    fromFile: async () => file,
    fromVault: async () => keysOf(latest, ['a', latest]),
    toFile: async (keys) => void (file = keys),
  });
}
const keyring = keyringOf();
const codec = createPayloadCodec(keyring);
const ui = 'http://127.0.0.1:8233';

const token = '0123456789abcdef';

const servers: Server[] = [];

async function startServer(callers: Partial<CodecAccessSettings> = {}, serverKeyring = keyring) {
  const server = await serveCodec({ keyring: serverKeyring, callers: { address: '127.0.0.1:0', ui, ...callers } });
  servers.push(server);
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

let port: number;
let portWithToken: number;
let portWithLogin: number;

beforeAll(async () => {
  port = await startServer();
  portWithToken = await startServer({ token });
  portWithLogin = await startServer({ login: true });
});
afterAll(() => servers.forEach((server) => server.close()));

interface CodecResponse {
  status: number;
  headers: Record<string, unknown>;
  body: string;
}

function send(
  path: string,
  {
    body = '{"payloads":[]}',
    method = 'POST',
    headers = {},
    serverPort = port,
  }: Partial<{ body: string; method: string; headers: Record<string, string>; serverPort: number }> = {},
) {
  return new Promise<CodecResponse>((resolve, reject) => {
    const request = httpRequest({ host: '127.0.0.1', port: serverPort, path, method, headers }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text }));
    });
    request.on('error', reject).end(method === 'POST' ? body : undefined);
  });
}

const base64 = (value: Uint8Array) => Buffer.from(value).toString('base64');
const asJson = ({ metadata, data }: Payload) => ({
  metadata: Object.fromEntries(Object.entries(metadata ?? {}).map(([name, value]) => [name, base64(value)])),
  data: base64(data ?? new Uint8Array()),
});

test('for the Web UI, an encrypted payload is decrypted, and a payload with an unknown key is returned unchanged', async () => {
  const plaintext = defaultPayloadConverter.toPayload('cp-1 is well') ?? {};
  const [encrypted] = await codec.encode([plaintext]);
  const withUnknownKey = { ...encrypted, metadata: { ...encrypted?.metadata, 'encryption-key-id': Buffer.from('b') } };
  const body = JSON.stringify({ payloads: [asJson(encrypted ?? {}), asJson(withUnknownKey)] });
  const {
    status,
    headers,
    body: responseBody,
  } = await send('/decode?namespace=default', { body, headers: { origin: ui } });
  expect(status).toBe(200);
  expect(headers['access-control-allow-origin']).toBe(ui);
  expect(JSON.parse(responseBody)).toEqual({ payloads: [asJson(plaintext), asJson(withUnknownKey)] });
});

test.each([
  [
    'allows the Web UI when it is opened under another host name of this machine',
    { origin: 'http://localhost:8233' },
    204,
  ],
  ['refuses another site', { origin: 'https://evil.example.com' }, 403],
  ['refuses another program’s page on this machine', { origin: 'http://127.0.0.1:9999' }, 403],
  ['refuses a page whose Origin header is null', { origin: 'null' }, 403],
  ['refuses a DNS name that was rebound to this machine', { host: 'evil.example.com' }, 403],
])('the codec server %s', async (_who, headers, status) => {
  const preflight = await send('/decode', { method: 'OPTIONS', headers });
  expect(preflight.status).toBe(status);
  if (status === 403) expect(preflight.headers['access-control-allow-origin']).toBeUndefined();
  expect((await send('/decode', { headers })).status).toBe(status === 204 ? 200 : 403);
});

test.each([
  ['an unknown path', '/keys', {}, 404],
  ['a GET request', '/decode', { method: 'GET' }, 404],
  ['invalid JSON', '/decode', { body: '{' }, 400],
  ['invalid base64', '/decode', { body: '{"payloads":[{"data":"%"}]}' }, 400],
])('%s is refused', async (_what, path, options, status) => {
  expect((await send(path, options)).status).toBe(status);
});

test('a caller with the token may encrypt a payload; a local program without the token may not', async () => {
  const plaintext = defaultPayloadConverter.toPayload({ cluster: 'demo' }) ?? {};
  const body = JSON.stringify({ payloads: [asJson(plaintext)] });
  const { body: encrypted } = await send(`/${token}/encode?namespace=default`, { body, serverPort: portWithToken });
  expect(encrypted).toContain(base64(Buffer.from('binary/encrypted')));
  expect(await send('/encode', { body })).toMatchObject({
    status: 403,
    body: expect.stringContaining('cke-client web-ui'),
  });
});

test.each<[string, string, Record<string, string>, number]>([
  ['the Web UI with the token in its endpoint is allowed', `/${token}/decode`, { origin: ui }, 200],
  ['the temporal CLI with --codec-auth is allowed', '/decode', { authorization: `Bearer ${token}` }, 200],
  ['a caller without a token is refused', '/decode', {}, 403],
  ['a caller with a wrong token is refused', '/0123456789abcdeX/decode', { origin: ui }, 403],
  ['another site is refused even with the token', `/${token}/decode`, { origin: 'https://evil.example.com' }, 403],
])('when a token is set, %s', async (_who, path, headers, status) => {
  const answer = await send(path, { headers, serverPort: portWithToken });
  expect(answer.status).toBe(status);
  if (status === 403) expect(answer.body).toMatch(/temporal\.\w+/u);
});

describe('when login is required', () => {
  const inOneMinute = () => Date.now() + 60_000;
  /** Requests decoding of an encrypted payload. Returns 'decrypted' if it comes back decrypted, otherwise the response body. */
  const tryDecode = async (path: string, headers: Record<string, string>, serverPort = portWithLogin) => {
    const plaintext = defaultPayloadConverter.toPayload('cp-1 is well') ?? {};
    const body = JSON.stringify({ payloads: await codec.encode([plaintext]).then((all) => all.map(asJson)) });
    const answer = await send(path, { body, headers, serverPort });
    return answer.status === 200 && answer.body.includes(base64(plaintext.data ?? new Uint8Array()))
      ? 'decrypted'
      : answer.body;
  };
  const cookieOf = ({ headers }: CodecResponse) => String(headers['set-cookie']).split(';')[0] ?? '';

  test('a caller who is not logged in is refused, and is shown the command to log in', async () => {
    const loginHint = expect.stringContaining('open the link that this command prints: cke-client web-ui');
    expect(await tryDecode('/decode', {})).toEqual(loginHint);
    expect(await tryDecode('/decode', { origin: ui })).toEqual(loginHint);
    const page = await send('/', { method: 'GET', serverPort: portWithLogin });
    expect(page).toMatchObject({ status: 403, body: loginHint });
  });

  test('the login link redirects to the Web UI and sets a cookie that allows decoding', async () => {
    const link = `/${makePass({ use: 'link', until: inOneMinute() }, key)}`;
    const opened = await send(link, { method: 'GET', serverPort: portWithLogin });
    expect(opened).toMatchObject({ status: 303, headers: { location: ui } });
    for (const cookie of opened.headers['set-cookie'] as string[])
      expect(cookie).toMatch(/; Path=\/(de|en)code; .*HttpOnly; SameSite=Strict$/u);
    const cookie = cookieOf(opened);
    expect(await tryDecode('/decode?preserveStorageRefs=true', { origin: ui, cookie: `a=b; ${cookie}` })).toBe(
      'decrypted',
    );
    // The cookie is also valid on another worker that has the same keys.
    expect(await tryDecode('/decode', { origin: ui, cookie }, await startServer({ login: true }, keyringOf()))).toBe(
      'decrypted',
    );
    expect(await tryDecode('/decode', { origin: 'http://127.0.0.1:9999', cookie })).toContain(
      'may not call the codec server',
    );
  });

  test('the temporal CLI can use the login link as its codec endpoint', async () => {
    expect(await tryDecode(`/${makePass({ use: 'link', until: inOneMinute() }, key)}/decode`, {})).toBe('decrypted');
  });

  test.each([
    ['has expired', () => makePass({ use: 'link', until: Date.now() - 1 }, key)],
    ['has a forged expiry time', () => makePass({ use: 'link', until: 1 }, key).replace(/^1/u, String(inOneMinute()))],
    [
      'was signed with another key',
      () => makePass({ use: 'link', until: inOneMinute() }, { ...key, secret: keyOf('b').secret }),
    ],
    ['names an unknown key', () => makePass({ use: 'link', until: inOneMinute() }, keyOf('c'))],
    ['contains a token that was issued for a cookie', () => makePass({ use: 'cookie', until: inOneMinute() }, key)],
  ])('a link that %s is refused', async (_what, make) => {
    expect((await send(`/${make()}`, { method: 'GET', serverPort: portWithLogin })).status).toBe(403);
    expect(await tryDecode(`/${make()}/decode`, {})).toContain('cke-client web-ui');
  });

  test('a worker that missed a payload key rotation accepts a new link, and from then on refuses old cookies', async () => {
    const serverPort = await startServer({ login: true }, keyringOf('b'));
    const oldCookie = cookieOf(
      await send(`/${makePass({ use: 'link', until: inOneMinute() }, key)}`, { method: 'GET', serverPort }),
    );
    expect(await tryDecode('/decode', { cookie: oldCookie }, serverPort)).toBe('decrypted');
    const opened = await send(`/${makePass({ use: 'link', until: inOneMinute() }, keyOf('b'))}`, {
      method: 'GET',
      serverPort,
    });
    expect(await tryDecode('/decode', { cookie: cookieOf(opened) }, serverPort)).toBe('decrypted');
    expect(await tryDecode('/decode', { cookie: oldCookie }, serverPort)).toContain('cke-client web-ui');
  });

  test('a token in the settings still works', async () => {
    const serverPort = await startServer({ login: true, token });
    expect(await tryDecode(`/${token}/decode`, { origin: ui }, serverPort)).toBe('decrypted');
    expect(await tryDecode('/decode', {}, serverPort)).toContain('cke-client web-ui');
  });
});

test('a request with an unknown Host header is refused, and the error names the setting', async () => {
  const serverPort = await startServer({ address: 'localhost:0' });
  expect((await send('/decode', { serverPort, headers: { host: 'manager.example.com' } })).body).toContain(
    'temporal.codec_server',
  );
});

test('a request whose Host header matches temporal.codec_server is accepted', async () => {
  const host = 'manager.example.com:9465';
  const request = { headers: { host }, method: 'POST', url: '/decode', socket: { remoteAddress: '127.0.0.1' } };
  expect(await codecRefusal(request as unknown as IncomingMessage, { address: host }, keyring)).toBeUndefined();
});

test.each([
  ['127.0.0.1', 'this machine'],
  ['::ffff:127.0.0.1', 'this machine'],
  ['192.0.2.7', 'another machine'],
])('when login is not required, a request from %s counts as coming from %s', async (remoteAddress, where) => {
  const request = { headers: { host: '127.0.0.1:9465' }, method: 'POST', url: '/decode', socket: { remoteAddress } };
  const refusal = await codecRefusal(request as unknown as IncomingMessage, { address: '0.0.0.0:9465' }, keyring);
  expect(refusal).toEqual(
    where === 'this machine'
      ? undefined
      : expect.stringMatching(/^the request comes from 192.0.2.7.*cke-client web-ui/u),
  );
});

test('a container’s default gateway is read from the kernel’s routing table', () => {
  const head = 'Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\n';
  const routes = `${head}eth0\t000012AC\t00000000\t0001\neth0\t00000000\t010012AC\t0003\n`;
  expect(defaultGateway(routes)).toBe('172.18.0.1');
  expect(defaultGateway(head)).toBeUndefined();
});

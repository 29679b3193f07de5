import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import type { Server } from 'node:net';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { env } from 'node:process';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { createVaultClient } from '../../activities/vault/client.ts';
import { CkeError } from '../../cluster/errors.ts';
import { freePort, startVault } from './vault-server.ts';
import type { TestVault } from './vault-server.ts';

const token = 'hvs.planted-token-0123456789';
const body = { secret_id: 'planted-secret-id' };
const shape = z.unknown();

let vault: TestVault;
const fakeServers: Server[] = [];

beforeAll(async () => {
  vault = await startVault();
});

afterEach(() => {
  vi.unstubAllEnvs();
  for (const server of fakeServers.splice(0)) server.close();
});

afterAll(() => vault.stop());

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

/** Starts a fake server with a certificate that the client trusts. Returns its address and the requests it has received. */
async function startFakeServer(handler: Handler) {
  const requests: IncomingMessage[] = [];
  const server = createHttpsServer(vault.tls, (request, response) => {
    requests.push(request);
    handler(request, response);
  });
  return {
    address: `https://127.0.0.1:${await listen(server)}`,
    requests,
    closeConnections: () => server.closeAllConnections(),
  };
}

async function listen(server: Server): Promise<number> {
  const port = await freePort();
  fakeServers.push(server);
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return port;
}

function clientOf(addresses: string[], timeoutMilliseconds = 10_000) {
  return createVaultClient({ addresses, caFile: vault.caFile, timeoutMilliseconds });
}

/** Awaits a call that must fail, checks that its error contains no secret, and returns the error's fields. */
async function complaintOf(call: Promise<unknown>) {
  const error = await call.then(
    () => new Error('it did not fail'),
    (reason: unknown) => reason,
  );
  const text = inspect(error, { depth: 20, showHidden: true });
  expect([token, body.secret_id, vault.rootToken].filter((secret) => text.includes(secret))).toEqual([]);
  if (!(error instanceof CkeError)) throw error;
  return error.complaint;
}

const mountsRequest = { path: 'sys/mounts', shape };

describe('redirects', () => {
  test.each([301, 302, 307, 308])('the token is not sent to the target of a %i redirect', async (status) => {
    const elsewhere = await startFakeServer((_, response) => response.end('{}'));
    const redirecting = await startFakeServer((_, response) =>
      response.writeHead(status, { location: `${elsewhere.address}/v1/x` }).end(),
    );
    const client = clientOf([redirecting.address]);
    const complaints = [
      await complaintOf(client.read({ ...mountsRequest, token })),
      await complaintOf(client.write({ path: 'auth/approle/login', token, body, shape })),
    ];
    for (const { code, message } of complaints) {
      expect(code).toBe('VaultFailed');
      expect(message).toMatch(/redirects/);
    }
    expect(redirecting.requests).toHaveLength(2);
    expect(elsewhere.requests).toHaveLength(0);
  });

  test('if a standby redirects, the next server in the list is tried', async () => {
    const standby = await startFakeServer((_, response) => response.writeHead(307, { location: vault.address }).end());
    const client = clientOf([standby.address, vault.address]);
    await client.read({ ...mountsRequest, token: vault.rootToken });
    await client.read({ ...mountsRequest, token: vault.rootToken });
    expect(standby.requests).toHaveLength(1);
  });
});

describe('deadlines', () => {
  test('a call times out if the server accepts the connection and stays silent', async () => {
    const port = await listen(createTcpServer(() => undefined));
    const started = performance.now();
    const complaint = await complaintOf(clientOf([`https://127.0.0.1:${port}`], 400).read({ ...mountsRequest, token }));
    expect(complaint).toMatchObject({
      code: 'VaultUnreachable',
      remedy: 'retry',
      got: 'no answer within the deadline',
    });
    expect(performance.now() - started).toBeLessThan(2_000);
  });

  test('a call times out if the server never answers the request, and a write is not resent to the next server', async () => {
    const silent = await startFakeServer(() => undefined);
    const next = await startFakeServer((_, response) => response.end('{}'));
    const client = clientOf([silent.address, next.address], 400);
    expect((await complaintOf(client.write({ path: 'auth/approle/login', body, shape }))).code).toBe(
      'VaultUnreachable',
    );
    expect([silent.requests.length, next.requests.length]).toEqual([1, 0]);
    await client.read({ ...mountsRequest, token });
    expect([silent.requests.length, next.requests.length]).toEqual([2, 1]);
  });

  test('a call times out if the server’s response never ends', async () => {
    const endless = await startFakeServer((_, response) => {
      const timer = setInterval(() => response.write(' '), 20);
      response.on('close', () => clearInterval(timer));
    });
    const complaint = await complaintOf(clientOf([endless.address], 400).read({ ...mountsRequest, token }));
    expect(complaint.got).toBe('no answer within the deadline');
  });

  test('a call fails if the server’s response is far too large', async () => {
    const flooding = await startFakeServer((_, response) => response.end('x'.repeat(5 * 1024 * 1024)));
    expect((await complaintOf(clientOf([flooding.address]).read({ ...mountsRequest, token }))).got).toBe(
      'answer too long',
    );
  });
});

describe('several servers', () => {
  test('if the first server is down, the second is used, also for writes, and is remembered', async () => {
    let connections = 0;
    const down = createTcpServer((socket) => {
      connections += 1;
      socket.destroy();
    });
    const client = clientOf([`https://127.0.0.1:${await listen(down)}`, vault.address]);
    const capabilities = { path: 'sys/capabilities-self', token: vault.rootToken, body: { paths: ['x'] }, shape };
    expect(await client.write(capabilities)).toMatchObject({ capabilities: ['root'] });
    expect(await client.write(capabilities)).toMatchObject({ capabilities: ['root'] });
    expect(connections, 'only the first write tries the first server').toBe(1);
  });

  test('if the active server is gone, a write waits until the standby has become active', async () => {
    const down = `https://127.0.0.1:${await freePort()}`;
    const withoutActive = '{"errors":["local node not active but active cluster node not found"]}';
    const standby = await startFakeServer((_, response) => {
      if (standby.requests.length < 4) response.writeHead(500).end(withoutActive);
      else response.end('{}');
    });
    await clientOf([down, standby.address]).write({ path: 'auth/approle/login', body, shape });
    expect(standby.requests).toHaveLength(4);
  });

  test('if one server is down and the other is sealed, the error reports that Vault is sealed', async () => {
    const down = `https://127.0.0.1:${await freePort()}`;
    const sealed = await startFakeServer((_, response) =>
      response.writeHead(503).end('{"errors":["Vault is sealed"]}'),
    );
    for (const addresses of [
      [down, sealed.address],
      [sealed.address, down],
    ]) {
      expect((await complaintOf(clientOf(addresses).read({ ...mountsRequest, token }))).code).toBe('VaultSealed');
    }
  });

  test('an idle connection closed by the server causes no failure', async () => {
    const closing = await startFakeServer((_, response) => response.end('{}'));
    const client = clientOf([closing.address]);
    await client.read({ ...mountsRequest, token });
    closing.closeConnections();
    await client.write({ path: 'auth/approle/login', body, shape });
    expect(closing.requests).toHaveLength(2);
  });
});

describe('trust', () => {
  test('a server certificate from another CA is refused, regardless of environment variables', async () => {
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    vi.stubEnv('VAULT_SKIP_VERIFY', '1');
    const other = await startVault();
    const complaint = await complaintOf(clientOf([other.address]).read({ ...mountsRequest, token }));
    await other.stop();
    expect(complaint).toMatchObject({ code: 'VaultUnreachable', remedy: 'never' });
    expect(complaint.fix).toMatch(/vault.ca_file/);
  });

  test('if the server certificate is for other host names, the error says so', async () => {
    const elsewhere = vault.address.replace('127.0.0.1', '127.0.0.2');
    const server = createHttpsServer(vault.tls, (_, response) => response.end('{}'));
    fakeServers.push(server);
    const { port: otherPort } = new URL(elsewhere);
    await new Promise<void>((resolve) => server.listen(Number(otherPort), '127.0.0.2', resolve));
    const complaint = await complaintOf(clientOf([elsewhere]).read({ ...mountsRequest, token }));
    expect(complaint.got).toBe('its certificate is for other names');
  });

  test('proxy and VAULT_… environment variables are ignored', async () => {
    const proxied: string[] = [];
    const proxy = createHttpServer();
    proxy.on('connect', (request, socket) => {
      proxied.push(request.url ?? '');
      socket.destroy();
    });
    proxy.on('request', (request) => proxied.push(request.url ?? ''));
    const proxyPort = await listen(proxy);
    for (const name of ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'ALL_PROXY'])
      vi.stubEnv(name, `http://127.0.0.1:${proxyPort}`);
    vi.stubEnv('NODE_USE_ENV_PROXY', '1');
    vi.stubEnv('VAULT_ADDR', 'https://127.0.0.1:1');
    vi.stubEnv('VAULT_TOKEN', 'hvs.from-the-environment');
    vi.stubEnv('VAULT_NAMESPACE', 'elsewhere');
    vi.stubEnv('VAULT_PREFIX', '/elsewhere');
    const fake = await startFakeServer((_, response) => response.end('{}'));
    await clientOf([fake.address]).write({ path: 'auth/approle/login', body, shape });
    expect(fake.requests[0]?.url).toBe('/v1/auth/approle/login');
    expect(fake.requests[0]?.headers).not.toHaveProperty('x-vault-token');
    expect(fake.requests[0]?.headers).not.toHaveProperty('x-vault-namespace');
    expect(proxied).toEqual([]);
    expect(env['VAULT_TOKEN']).toBe('hvs.from-the-environment');
  });

  test.each([
    ['http://127.0.0.1:8200', 'SettingsInvalid'],
    ['https://user:password@127.0.0.1:8200', 'SettingsInvalid'],
    ['127.0.0.1:8200', 'SettingsInvalid'],
  ])('the address %s is refused', async (address, code) => {
    const complaint = await complaintOf(new Promise(() => clientOf([address])));
    expect(complaint.code).toBe(code);
    expect(JSON.stringify(complaint)).not.toContain('password');
  });

  test.each(['', 'sys/../auth', 'a//b', 'a?b=c', 'A/b', 'a/b#c', '/a', 'a/%2e%2e/b', 'a/b/', 'a{{b}}'])(
    'the path %j is refused before anything is sent',
    async (path) => {
      const fake = await startFakeServer((_, response) => response.end('{}'));
      expect((await complaintOf(clientOf([fake.address]).read({ path, token, shape }))).code).toBe('InvalidRequest');
      expect(fake.requests).toHaveLength(0);
    },
  );

  test('if the CA file has no certificate, the error names the setting to correct', async () => {
    const caFile = join(vault.directory, 'empty.crt');
    writeFileSync(caFile, '');
    const complaint = await complaintOf(new Promise(() => createVaultClient({ addresses: [vault.address], caFile })));
    expect(complaint).toMatchObject({ code: 'SettingsInvalid', fix: 'correct vault.ca_file in the settings' });
  });
});

test.each([
  [400, 'VaultFailed', 'never'],
  [403, 'VaultDenied', 'never'],
  [429, 'VaultFailed', 'retry'],
  [500, 'VaultFailed', 'retry'],
  [503, 'VaultFailed', 'retry'],
])('a %i response is classified, and a secret in it is not leaked', async (status, code, remedy) => {
  const server = await startFakeServer((_, response) =>
    response.writeHead(status).end(JSON.stringify({ errors: [`no: ${token}`] })),
  );
  expect(await complaintOf(clientOf([server.address]).read({ ...mountsRequest, token }))).toMatchObject({
    code,
    remedy,
  });
});

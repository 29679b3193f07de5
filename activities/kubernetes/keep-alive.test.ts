import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createAuthority } from '../../test/fixtures/etcd-certificates.ts';
import { openResponse } from '../http.ts';
import { createKeepAliveAgent, idempotentRoute } from './keep-alive.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-kept-'));
const agent = createKeepAliveAgent({ rejectUnauthorized: false });
/** How many requests came over each connection. */
const requestCounts = new Map<unknown, number>();
let server: Server;

/** The server answers a connection's first request. At the second request it closes the connection, as if after an idle timeout. */
beforeAll(async () => {
  const authority = await createAuthority(directory);
  await authority.issue({ name: 'server', commonName: 'kube-apiserver', addresses: ['127.0.0.1'] });
  const { certificate: cert, privateKey: key } = authority.credentials('server');
  server = createServer({ cert, key }, ({ socket, url }, response) => {
    requestCounts.set(socket, (requestCounts.get(socket) ?? 0) + 1);
    if (url === '/never' || requestCounts.get(socket) === 2) socket.destroy();
    else response.end('ok');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterAll(() => {
  agent.destroy();
  server?.close();
  rmSync(directory, { recursive: true });
});

async function send(path: string): Promise<string> {
  const { port } = server.address() as AddressInfo;
  const request = { ...idempotentRoute(agent), method: 'POST', body: '{}', timeoutMilliseconds: 30_000 };
  return text(await openResponse(`https://127.0.0.1:${port}${path}`, request));
}

test('a request still succeeds if the server closes the connection just as it is reused', async () => {
  expect([await send('/'), await send('/'), await send('/')]).toEqual(['ok', 'ok', 'ok']);
  expect([...requestCounts.values()]).toEqual([2, 2, 1]);
});

test('a request is not retried forever if the server also closes new connections', async () => {
  await expect(send('/never')).rejects.toMatchObject({ code: 'ECONNRESET' });
});

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../test/fixtures/etcd-certificates.ts';
import { createTransport } from './transport.ts';

test('a request is not sent again if its response is cut off, because Vault has already executed the request', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'cke-transport-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const authority = await createAuthority(directory);
  await authority.issue({ name: 'vault', commonName: 'vault', addresses: ['127.0.0.1'] });
  const { ca, certificate: cert, privateKey: key } = authority.credentials('vault');
  const received: unknown[] = [];
  const server = createServer({ cert, key }, ({ url, socket }, response) => {
    received.push(url);
    if (url === '/health') response.end('{}');
    else response.write('{', () => socket.end());
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const send = createTransport({ tls: { ca }, timeoutMilliseconds: 30_000, connectTimeoutMilliseconds: 30_000 });
  // The first request leaves a connection that the second request reuses.
  await send({ method: 'GET', uri: `${address}/health` });
  await expect(send({ method: 'POST', uri: `${address}/rotate` })).rejects.toMatchObject({ phase: 'waiting' });
  expect(received).toEqual(['/health', '/rotate']);
});

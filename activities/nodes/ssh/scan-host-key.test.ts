import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { Server } from 'ssh2';
import { newSshKey, authorizedKeyLineOf } from '../../access/vault/ssh-keys.ts';
import { fingerprintOf } from './host-key.ts';
import { scanHostKey } from './scan-host-key.ts';

const key = newSshKey('test');
const logins: string[] = [];
const server = new Server({ hostKeys: [key] }, (client) => {
  client.on('error', () => undefined).on('authentication', ({ username }) => logins.push(username));
});
const closed = createServer();
afterAll(() => void server.close());

test('a server’s host key is fetched without sending a user name', async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const blob = Buffer.from(authorizedKeyLineOf(key, 'test').split(' ')[1] ?? '', 'base64');
  expect(await scanHostKey({ address: '127.0.0.1', port })).toBe(fingerprintOf(blob));
  expect(logins).toEqual([]);
});

test('no host key is returned when nothing listens on the port', async () => {
  closed.listen(0, '127.0.0.1');
  await once(closed, 'listening');
  const { port } = closed.address() as AddressInfo;
  closed.close();
  await once(closed, 'close');
  expect(await scanHostKey({ address: '127.0.0.1', port })).toBeUndefined();
});

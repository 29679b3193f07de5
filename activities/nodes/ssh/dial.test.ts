import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { defaultDeadlines } from '../deadlines.ts';
import { openTcp } from './dial.ts';

test('writes in the same tick are batched, so an SSH packet is sent in one piece', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const { port } = server.address() as AddressInfo;
  const socket = await openTcp({ cluster: 'a', name: 'b', address: '127.0.0.1', port, user: 'c' }, defaultDeadlines);
  onTestFinished(() => void socket.destroy());
  for (const piece of ['length', 'payload', 'tag']) socket.write(piece);
  expect(socket.writableLength).toBe(16);
  const [peer] = await accepted;
  expect(String(await once(peer, 'data'))).toBe('lengthpayloadtag');
});

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { ChannelAgent } from './engine.ts';
import { readContainerList } from './container-list.ts';

const server = createServer();
afterEach(() => {
  server.removeAllListeners('request').closeAllConnections();
  server.close();
});

async function listWithHandler(handler: RequestListener) {
  await once(server.on('request', handler).listen(0, '127.0.0.1'), 'listening');
  const open = async () => connect((server.address() as AddressInfo).port, '127.0.0.1');
  return readContainerList(new ChannelAgent({ channels: 1, open }), AbortSignal.timeout(60_000));
}

test('the request filters containers by name and includes stopped containers', async () => {
  let url = '';
  const list = listWithHandler((request, response) => {
    url = decodeURIComponent(request.url ?? '');
    response.end('[{"Id":"1","Names":null,"Labels":null,"State":"dead"}]');
  });
  expect(await list).toMatchObject([{ Id: '1', Names: [], Labels: {} }]);
  expect(url).toContain('/containers/json?all=true&filters={"name":[');
  expect(url).toContain('"^/?etcd$"');
});

test('an endless response is aborted after 4 MB', async () => {
  let closed = false;
  const list = listWithHandler((_request, response) => {
    const writeUntilFull = () => {
      while (!response.destroyed && response.write('['.repeat(65_536)));
    };
    response.on('drain', writeUntilFull).on('close', () => (closed = true));
    writeUntilFull();
  });
  await expect(list).rejects.toThrow('longer than 4 MB');
  await expect.poll(() => closed).toBe(true);
});

test('an error from Docker includes its HTTP status and message', async () => {
  const list = listWithHandler((_request, response) => response.writeHead(500).end('{"message":"disk full"}'));
  await expect(list).rejects.toMatchObject({ statusCode: 500, message: expect.stringContaining('disk full') });
});

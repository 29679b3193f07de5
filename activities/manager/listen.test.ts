import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { listenAt } from './listen.ts';

const firstServer = createServer();
afterAll(() => firstServer.close());

test('the error for a port that is in use names the setting and the address', async () => {
  await listenAt(firstServer, { setting: 'metrics.address', address: '127.0.0.1:0' });
  const address = `127.0.0.1:${(firstServer.address() as AddressInfo).port}`;
  await expect(listenAt(createServer(), { setting: 'metrics.address', address })).rejects.toMatchObject({
    complaint: {
      code: 'SettingsInvalid',
      message: `metrics.address: cannot listen at ${address}`,
      got: 'another process listens there, maybe another Temporal worker',
    },
  });
});

test('listening on an address that this machine does not have fails with an error that names the setting', async () => {
  const foreignAddress = { setting: 'temporal.codec_server', address: '192.0.2.1:0' };
  await expect(listenAt(createServer(), foreignAddress)).rejects.toThrow(
    'temporal.codec_server: cannot listen at 192.0.2.1:0',
  );
});

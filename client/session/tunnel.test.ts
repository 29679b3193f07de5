import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { env, execPath } from 'node:process';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import type { Settings } from '../../activities/manager/settings.ts';
import { createStore } from '../../activities/store/store.ts';
import { createVaultClient } from '../../activities/vault/client.ts';
import { explainFailure } from '../cli/failure.ts';
import { connectTemporal } from './temporal.ts';
import { openTunnel } from './tunnel.ts';

/** A fake ssh that forwards ports on the local machine. It accepts only the user alice. A login to the host `hangs` never finishes. */
const fakeSsh = `#!${execPath}
const { connect, createServer } = require('node:net');
const { pipeline } = require('node:stream');
const words = process.argv.slice(2);
const at = words.findIndex((word) => word.startsWith('alice@'));
if (at < 0) process.exit(255);
for (const [index, word] of words.entries()) {
  if (words[index - 1] !== '-L') continue;
  const [, port, host, target] = word.split(':');
  // Either side may hang up at any time.
  createServer((near) => pipeline(near, connect(target, host), near, () => undefined)).listen(port, '127.0.0.1');
}
setTimeout(() => words[at] !== 'alice@hangs' && console.log('ready'), 100);
`;

let folder: string;
let server: Server;
let port: number;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'cke-ssh-'));
  writeFileSync(join(folder, 'ssh'), fakeSsh, { mode: 0o700 });
  vi.stubEnv('PATH', [folder, env['PATH']].join(delimiter));
  // A client that expects TLS may hang up at once, so socket errors are ignored.
  server = createServer((socket) => socket.on('error', () => undefined).end('the manager')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  port = (server.address() as AddressInfo).port;
});
afterAll(() => {
  vi.unstubAllEnvs();
  server.close();
  rmSync(folder, { recursive: true });
});

const settings = (ssh?: string) => ({
  ...(ssh !== undefined && { ssh }),
  temporal: { address: `127.0.0.1:${port}`, namespace: 'cke' },
  etcd: { endpoints: [`https://127.0.0.1:${port}`], ca_file: 'ca', cert_file: 'cert', key_file: 'key' },
  vault: { addresses: ['https://vault.example.com'] },
  credentials_directory: 'credentials',
});

test('the manager is reached through ssh', async () => {
  const tunnel = await openTunnel(settings('alice@manager'));
  const { temporal, etcd, vault } = tunnel.settings;
  expect(temporal.address).not.toBe(`127.0.0.1:${port}`);
  expect(etcd.endpoints).toEqual([`https://${temporal.address}`]);
  expect(vault.addresses).toEqual([expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+$/u)]);
  const socket = connect(Number(temporal.address.split(':')[1]), '127.0.0.1');
  expect(String((await once(socket, 'data'))[0])).toBe('the manager');
  tunnel.close();
});

test('without ssh in the settings, the configured addresses are used directly', async () => {
  expect((await openTunnel(settings())).settings).toEqual(settings());
});

test('a failed login is reported with the command to try', async () => {
  await expect(openTunnel(settings('bob@manager'))).rejects.toMatchObject({
    complaint: { got: 'ssh ended with exit code 255', fix: expect.stringContaining('ssh bob@manager true') },
  });
});

test('a login that hangs without output times out', async () => {
  await expect(openTunnel(settings('alice@hangs'), { loginSeconds: 1 })).rejects.toMatchObject({
    complaint: { code: 'ManagerUnreachable', got: 'no login after 1 s' },
  });
});

const noPem = { ca: '', certificate: '', privateKey: '' };

test.each<[string, (tunnelled: Settings) => Promise<unknown>]>([
  ['Temporal', (tunnelled) => connectTemporal(tunnelled, { payloadKeys: async () => undefined })],
  ['etcd', ({ etcd: { endpoints } }) => createStore({ endpoints, credentials: noPem }).declarations.clusters()],
  ['Vault', ({ vault }) => createVaultClient(vault).read({ path: 'sys/health', shape: z.unknown() })],
])(
  '%s: an error names the server’s real address and the SSH host, not the temporary local port',
  async (_, request) => {
    const remoteAddress = `127.0.0.1:${port}`;
    const tunnel = await openTunnel({
      ...settings('alice@manager'),
      vault: { addresses: [`https://${remoteAddress}`] },
    });
    const error = await request(tunnel.settings).then(() => 'it has answered', explainFailure);
    tunnel.close();
    expect(error).toContain(remoteAddress);
    expect(error).toContain('(through alice@manager)');
    expect(error).not.toContain(tunnel.settings.temporal.address);
  },
);

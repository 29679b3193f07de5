import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { probeComponent } from '../../activities/components/probe.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { accepted, document, withKms } from '../../cluster/declaration/testing/minimal.ts';
import { CkeError } from '../../cluster/errors.ts';
import { makePlugin, type TestPlugin } from '../fixtures/kms-plugin.ts';
import { startVault, type TestVault } from './vault-server.ts';

const anything = z.unknown();
let server: TestVault;
let vault: Vault;
const credentialsByCluster = new Map<string, AppRoleCredentials>();

function initialise(cluster: string, kmsFrom: string[] = []) {
  const connection = { addresses: [server.address], caFile: server.caFile, token: server.rootToken };
  return initialiseCluster({
    ...connection,
    cluster,
    kmsFrom,
    ...(credentialsByCluster.has(cluster) && { credentials: credentialsByCluster.get(cluster) }),
  });
}

beforeAll(async () => {
  server = await startVault();
  for (const [cluster, allowedNetworks] of [
    ['alpha', ['127.0.0.1/32', '10.0.0.0/24']],
    ['beta', []],
    ['gamma', ['10.0.0.0/24']],
  ] as const)
    credentialsByCluster.set(cluster, (await initialise(cluster, [...allowedNetworks])).credentials);
  vault = createVault({
    addresses: [server.address],
    caFile: server.caFile,
    credentials: async (cluster) => credentialsByCluster.get(cluster) ?? { roleId: 'unknown', secretId: 'unknown' },
  });
});
afterAll(() => server?.stop());

const pluginOf = (cluster: string): Promise<TestPlugin> =>
  makePlugin({ cluster, vault, address: server.address, caFile: server.caFile });

async function complaintOf(call: Promise<unknown>): Promise<CkeError['complaint']> {
  const error: unknown = await call.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error instanceof CkeError) return error.complaint;
  throw new Error(`expected a CkeError, got ${String(error)}`);
}

describe('init', () => {
  test('a second init changes nothing, whether or not the allowed networks are given', async () => {
    expect((await initialise('alpha', ['127.0.0.1/32', '10.0.0.0/24'])).changes).toEqual([]);
    expect((await initialise('alpha')).changes).toEqual([]);
  });

  test('newly given networks replace the previously allowed networks', async () => {
    const { changes } = await initialise('alpha', ['127.0.0.0/8']);
    expect(changes).toEqual(['allowed vault-kms to log in from 127.0.0.0/8']);
  });

  test('if init is given no allowed networks, KMS is not set up, and the error names the fix', async () => {
    const missing = { code: 'NotInitialised', fix: expect.stringContaining('init beta --kms-from') };
    expect(await complaintOf(vault.transitKey({ cluster: 'beta' }))).toMatchObject(missing);
    expect(await complaintOf(pluginOf('beta'))).toMatchObject(missing);
  });
});

describe('the transit key', () => {
  test('starts with one version; adding a second version and dropping the first are both idempotent', async () => {
    expect(await vault.transitKey({ cluster: 'alpha' })).toEqual({ latest: 1, oldest: 1 });
    expect(await vault.ensureTransitVersionAfter({ cluster: 'alpha', than: 1 })).toBe(2);
    expect(await vault.ensureTransitVersionAfter({ cluster: 'alpha', than: 1 })).toBe(2);
    for (const _time of [1, 2]) await vault.dropTransitVersionsBefore({ cluster: 'alpha', version: 2 });
    expect(await vault.transitKey({ cluster: 'alpha' })).toEqual({ latest: 2, oldest: 2 });
  });
});

test('a transit key that was created for signing instead of encryption is reported as having the wrong type', async () => {
  const mount = { path: 'sys/mounts/cke/delta/transit', body: { type: 'transit' } };
  const key = { path: 'cke/delta/transit/keys/secrets', body: { type: 'ed25519' } };
  for (const call of [mount, key]) await server.operator.write({ ...call, token: server.rootToken, shape: anything });
  credentialsByCluster.set('delta', (await initialise('delta', ['127.0.0.1/32'])).credentials);
  expect(await complaintOf(vault.transitKey({ cluster: 'delta' }))).toMatchObject({
    message: 'delta: the transit key’s type does not support encryption and decryption',
    got: 'cke/delta/transit/keys/secrets of type ed25519',
    fix: expect.stringContaining('init delta --kms-from'),
  });
});

describe('the plugin', () => {
  test('logs in with its certificate; its arguments and environment variables hold no secret', async () => {
    const plugin = await pluginOf('alpha');
    await plugin.start();
    expect(plugin.argsAndEnv.filter((text) => /token|secret-id|PRIVATE|hvs\./i.test(text))).toEqual([]);
    await plugin.remove();
  });

  test('cannot log in from a network that is not allowed, even with a valid certificate', async () => {
    const plugin = await pluginOf('gamma');
    expect(await plugin.runUntilExit()).toMatch(/permission denied/i);
    await plugin.remove();
  });

  test('exits with the reason if it starts while Vault is sealed', async () => {
    const plugin = await pluginOf('alpha');
    await server.seal();
    expect(await plugin.runUntilExit()).toMatch(/sealed/i);
    await server.unseal();
    await plugin.start();
    await plugin.remove();
  });

  test('once logged in, counts as healthy even while Vault is sealed, so API servers need not wait', async () => {
    const plugin = await pluginOf('alpha');
    await plugin.start();
    await server.seal();
    const declaration = accepted(document(withKms));
    const [node] = declaration.nodes;
    const openLocalPort = async () => connect(plugin.healthPort, '127.0.0.1');
    const health = await probeComponent({ declaration, node: node!, component: 'vault-kms', ca: '', openLocalPort });
    expect(health).toEqual({ state: 'healthy' });
    await server.unseal();
    await plugin.remove();
  });
});

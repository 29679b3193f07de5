import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { whyKmsVersionNotInUse } from '../../activities/encryption/key-change.ts';
import { openEtcdGateway } from '../../activities/etcd/gateway.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { corePath, readCore } from '../../activities/kubernetes/core.ts';
import { createServerPool } from '../../activities/kubernetes/servers.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { kmsEndpoint } from '../../cluster/components/specs/vault-kms.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { isWrittenWith, type Cipher } from '../../cluster/encryption/cipher.ts';
import { issueAdmin, loopbackAddress, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { makePlugin, type TestPlugin } from '../fixtures/kms-plugin.ts';
import { startVault, type TestVault } from './vault-server.ts';

const cluster = 'alpha';
const kubernetes = createKubernetes();
const pool = createServerPool();
/** Each API server has its own KMS plugin, as on real nodes. */
const servers: TestApiServer[] = [];
const plugins: TestPlugin[] = [];
let vaultServer: TestVault;
let vault: Vault;
let etcd: TestEtcd;
let credentials: ClientCredentials;
let configuration: string;

beforeAll(async () => {
  vaultServer = await startVault();
  const connection = { addresses: [vaultServer.address], caFile: vaultServer.caFile };
  const initOptions = { ...connection, token: vaultServer.rootToken, cluster, kmsFrom: ['127.0.0.1/32'] };
  const appRole: AppRoleCredentials = (await initialiseCluster(initOptions)).credentials;
  vault = createVault({ ...connection, credentials: async () => appRole });
  etcd = await startTestEtcd(1);
  credentials = await issueAdmin(etcd);
  configuration = await vault.encryptionConfiguration({ cluster, ciphers: ['kms vault', 'identity'] });
  for (const _server of [1, 2]) {
    const plugin = await makePlugin({ cluster, vault, address: vaultServer.address, caFile: vaultServer.caFile });
    await plugin.start();
    plugins.push(plugin);
    servers.push(await startServer(plugin));
  }
});
afterAll(async () => {
  await Promise.all([...servers, ...plugins].map((one) => one.stop()));
  await Promise.all(plugins.map((plugin) => plugin.remove()));
  await etcd?.down();
  await vaultServer?.stop();
});

const startServer = ({ endpoint }: TestPlugin, address = loopbackAddress()): Promise<TestApiServer> =>
  startApiServer(etcd, { encryption: configuration.replace(kmsEndpoint, endpoint), address });

const targetOf = (server: TestApiServer | undefined) => ({ cluster, addresses: [server?.address ?? ''], credentials });

const write = (server: TestApiServer | undefined, name: string, bytes = 20) =>
  pool.call(targetOf(server), 'writing a Secret', ({ send }) =>
    send({
      method: 'POST',
      path: corePath('secrets', { namespace: 'default' }),
      body: { metadata: { name }, data: { value: randomBytes(bytes).toString('base64') } },
    }),
  );

const read = (server: TestApiServer | undefined, name: string) =>
  pool.call(targetOf(server), 'reading a Secret', (client) =>
    readCore(client, 'secrets', { namespace: 'default', name }),
  );

/** The names of the Secrets that are not encrypted with `cipher`. */
async function notWrittenWith(cipher: Cipher): Promise<string[]> {
  const gateway = openEtcdGateway({
    endpoint: etcd.members[0]?.clientUrl ?? '',
    credentials: etcd.credentials,
    timeoutMs: 5_000,
  });
  const mark = (value: Uint8Array) => (isWrittenWith(cipher, value) ? 'new' : 'old');
  const { entries } = await gateway.page({ prefix: '/registry/secrets/', limit: 100, mark });
  gateway.close();
  expect(entries.length).toBeGreaterThan(0);
  return entries
    .filter((entry) => entry.mark === 'old')
    .map(({ key }) => key.slice('/registry/secrets/default/'.length));
}

/** Returns the reason why an API server does not know this key version yet, or undefined if all API servers know it. */
function whyNotInUse(version: number): Promise<string | undefined> {
  const base = accepted(document());
  const [first] = base.nodes;
  if (first === undefined) throw new Error('no node');
  const controlPlanes = servers.map(({ address }, index) => ({ ...first, name: `cp-${index + 1}`, address }));
  const declaration = { ...base, nodes: controlPlanes };
  const credentialSource = { etcd: async () => credentials, kubernetes: async () => credentials };
  return whyKmsVersionNotInUse({ declaration, version, excludedNodes: [], kubernetes, credentials: credentialSource });
}

describe('Secrets with data keys wrapped by Vault', () => {
  test('are written and read by every API server, whether the Secret is small or large', async () => {
    await write(servers[0], 'small');
    await write(servers[1], 'large', 500_000);
    expect((await read(servers[1], 'small')).data).toHaveProperty('value');
    expect((await read(servers[0], 'large')).data).toHaveProperty('value');
    expect(await notWrittenWith('kms v1')).toEqual([]);
    expect(await whyNotInUse(1)).toBeUndefined();
  });

  test('can be read and written while Vault is sealed, and the API servers count as ready', async () => {
    await vaultServer.seal();
    expect((await read(servers[1], 'small')).data).toHaveProperty('value');
    await write(servers[0], 'written-meanwhile');
    expect((await read(servers[1], 'written-meanwhile')).data).toHaveProperty('value');
    // Wait longer than an API server caches its plugin's last healthy response.
    await sleep(25_000);
    for (const { address } of servers)
      expect(await kubernetes.probe({ cluster, address, credentials })).toEqual({ state: 'healthy' });
  });

  test('an API server that starts while Vault is sealed reports why it waits, and serves requests once Vault is unsealed', async () => {
    const [plugin] = plugins;
    if (plugin === undefined) throw new Error('no plugin');
    const address = loopbackAddress();
    const starting = startServer(plugin, address);
    starting.catch(() => undefined);
    const because = expect.stringMatching(/^it waits for its KMS plugin: .*Vault/);
    await expect
      .poll(() => kubernetes.probe({ cluster, address, credentials }), { timeout: 60_000, interval: 1_000 })
      .toEqual({ state: 'unhealthy', because });
    await vaultServer.unseal();
    servers.push(await starting);
    expect((await read(servers.at(-1), 'written-meanwhile')).data).toHaveProperty('value');
  });

  test('a new key version is reported as in use only once the API servers have noticed it, which takes about a minute', async () => {
    expect(await vault.ensureTransitVersionAfter({ cluster, than: 1 })).toBe(2);
    expect(await whyNotInUse(2)).toMatch(/^the API server on cp-\d does not know of kms v2 yet/);
    for (let second = 0; second < 150 && (await whyNotInUse(2)) !== undefined; second += 1) await sleep(1000);
    expect(await whyNotInUse(2)).toBeUndefined();
    expect(await notWrittenWith('kms v2')).toEqual(['large', 'small', 'written-meanwhile']);
  });

  test('once the Secrets are rewritten, nothing in etcd needs the old key version, and Vault can drop it', async () => {
    for (const [index, name] of ['large', 'small', 'written-meanwhile'].entries())
      await kubernetes.rewriteSecret({ ...targetOf(servers[index % 2]), namespace: 'default', name });
    expect(await notWrittenWith('kms v2')).toEqual([]);
    await vault.dropTransitVersionsBefore({ cluster, version: 2 });
    const [plugin] = plugins;
    if (plugin === undefined) throw new Error('no plugin');
    const fresh = await startServer(plugin);
    servers.push(fresh);
    expect((await read(fresh, 'large')).data).toHaveProperty('value');
  });
});

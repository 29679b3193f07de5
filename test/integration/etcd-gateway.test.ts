import { afterAll, beforeAll, expect, test } from 'vitest';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectStore } from '../../activities/store/connection.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import type { ClientPort } from '../../worker/client-port.ts';
import { serveEtcdGateway } from '../../worker/etcd-gateway.ts';
import { createAuthority, type TestAuthority } from '../fixtures/etcd-certificates.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

// The setup matches deploy/three: etcd authentication is off, and a separate CA issues the certificates for people.

const cluster = 'production';
const directory = mkdtempSync(join(tmpdir(), 'cke-people-'));
const paused = { by: 'x', because: 'a test' };

let etcd: TestEtcd;
let peopleCa: TestAuthority;
let gateway: ClientPort;
/** The manager's own store, which connects directly to etcd. */
let store: Store;
const openClients: Pick<Store, 'close'>[] = [];

beforeAll(async () => {
  [etcd, peopleCa] = await Promise.all([startTestEtcd(3), createAuthority(directory)]);
  const connectOptions = { endpoints: etcd.members.map(({ clientUrl }) => clientUrl), credentials: etcd.credentials };
  store = createStore(connectOptions);
  const connection = connectStore(connectOptions);
  openClients.push(store, connection);
  await store.access.setUp('manager');
  await etcd.authority.issue({ name: 'gateway', commonName: 'manager', addresses: ['127.0.0.1'] });
  const { ca } = peopleCa.credentials('ca');
  gateway = await serveEtcdGateway({
    address: '127.0.0.1:0',
    serverCredentials: { ...etcd.authority.credentials('gateway'), ca },
    etcd: connection,
    rightsOf: (person) => store.access.rightsOf(person),
  });
  await store.declarations.put(cluster, 'a: 1', { kubernetesVersion, defaults: 1, by: 'x' });
});
afterAll(async () => {
  for (const one of openClients) one.close();
  gateway?.close();
  await etcd?.down();
  rmSync(directory, { recursive: true });
});

/** Opens the store with a person's certificate, by default through the gateway. */
async function storeOf(
  name: string,
  role: PersonRole,
  { user = name, endpoint = `https://127.0.0.1:${gateway.port}` } = {},
) {
  await peopleCa.issue({ name, commonName: user, addresses: [] });
  const credentials = { ...peopleCa.credentials(name), ca: etcd.credentials.ca };
  const personStore = createStore({ endpoints: [endpoint], credentials, person: { name, role } });
  openClients.push(personStore);
  return personStore;
}

async function grantRoleAndConnect(name: string, role: PersonRole): Promise<Store> {
  return storeOf(name, role, { user: await store.access.grantRole(name, role, [cluster]) });
}

test('a viewer can read but cannot change anything', async () => {
  const viewer = await grantRoleAndConnect('vera', 'viewer');
  expect(await viewer.declarations.clusters()).toEqual([cluster]);
  expect((await viewer.declarations.get(cluster, 'latest'))?.text).toBe('a: 1');
  await expect(viewer.pauses.set(cluster, paused)).rejects.toThrow('does not let vera change this');
  await expect(viewer.access.revoke('vera')).rejects.toThrow();
});

test('an operator can pause existing clusters but cannot write a declaration', async () => {
  const operator = await grantRoleAndConnect('otto', 'operator');
  await operator.pauses.set(cluster, paused);
  expect(await store.pauses.get(cluster)).toMatchObject(paused);
  await operator.pauses.clear(cluster);
  expect(await store.pauses.get(cluster)).toBeUndefined();
  await operator.resources.change(cluster, { put: new Map(), remove: ['v1/ConfigMap/default/a'] });
  const refused = 'does not let otto change this';
  await expect(operator.pauses.set('other', paused)).rejects.toThrow(refused);
  const declared = { kubernetesVersion, defaults: 1, by: 'otto' };
  await expect(operator.declarations.put(cluster, 'a: 2', declared)).rejects.toThrow(refused);
});

test('a person who was never granted a role, or whose access was revoked, cannot read anything', async () => {
  await expect((await storeOf('eve', 'viewer')).declarations.clusters()).rejects.toThrow('does not know eve');
  const operator = await grantRoleAndConnect('lea', 'operator');
  await operator.declarations.clusters();
  await store.access.revoke('lea');
  await expect(operator.declarations.clusters()).rejects.toThrow('does not know lea');
});

test('a person cannot connect directly to an etcd member, and the manager’s programs cannot connect to the gateway', async () => {
  const direct = await storeOf('ada', 'administrator', { endpoint: etcd.member('m1').clientUrl });
  await expect(direct.declarations.clusters()).rejects.toThrow('does not answer');
  const program = createStore({ endpoints: [`https://127.0.0.1:${gateway.port}`], credentials: etcd.credentials });
  openClients.push(program);
  await expect(program.declarations.clusters()).rejects.toThrow('does not answer');
});

test('the gateway keeps working when an etcd member dies', async () => {
  const operator = await grantRoleAndConnect('anna', 'operator');
  await etcd.member('m1').end('SIGKILL');
  // The other members may have to elect a leader first.
  const longTimeout = { timeout: 30_000 };
  await expect.poll(() => operator.declarations.clusters().catch(String), longTimeout).toEqual([cluster]);
  await expect.poll(() => operator.pauses.set(cluster, paused).catch(String), longTimeout).toMatchObject(paused);
});

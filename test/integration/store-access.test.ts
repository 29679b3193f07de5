import { X509Certificate } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env } from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openEtcdGateway } from '../../activities/etcd/gateway.ts';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { personOf } from '../../activities/store/people.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { makeClientCertificate } from '../../client/access/client-certificate.ts';
import { run } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { TestMember } from '../fixtures/etcd-member.ts';

const cluster = 'production';
const at = '2026-01-01T00:00:00.000Z';
const issued = { at, by: 'otto', user: 'otto', groups: [], serial: '1', notAfter: at };

let etcd: TestEtcd;
/** The manager's store client, which assigns roles to people. */
let store: Store;
/** The store client of the worker, which manages all clusters. */
let worker: Store;
const openStores: Store[] = [];

/** A client of the management etcd, with a certificate from the manager's CA. `role` is the role that a login file would state. */
async function storeOf(user: string, role?: PersonRole): Promise<Store> {
  await etcd.authority.issue({ name: user, commonName: user, addresses: [] });
  const endpoints = etcd.members.map(({ clientUrl }) => clientUrl);
  const person = role && { name: personOf(user), role };
  const client = createStore({ endpoints, credentials: etcd.authority.credentials(user), person });
  openStores.push(client);
  return client;
}

async function loginWithRole(name: string, role: PersonRole): Promise<Store> {
  return storeOf(await store.access.grantRole(name, role, [cluster]), role);
}

const managerRefusedMessage = "refuses the manager's own certificate";

/** Makes each call of `declare` store a different text, because an unchanged text would not be written. */
let revision = 0;
const declare = (client: Store) =>
  client.declarations.put(cluster, `revision: ${(revision += 1)}`, { kubernetesVersion, defaults: 1, by: 'x' });

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  store = await storeOf('client');
  await store.access.setUp('client');
  expect(await store.access.state()).toBe('off');
  await store.access.enableAuth();
  worker = await storeOf('worker');
  await declare(worker);
});
afterAll(async () => {
  for (const one of openStores) one.close();
  await etcd?.down();
});

test('with authentication on, the worker can still write and watch, and repeating the setup changes nothing', async () => {
  await store.access.setUp('client');
  expect(await store.access.state()).toBe('on');
  const epoch = await worker.epochs.acquire(cluster);
  await worker.records.putEtcdRecord(cluster, { state: 'never' }, { version: '0', epoch });
  await worker.issued.append(cluster, issued);
  const controller = new AbortController();
  const seen = new Promise<string>((resolve) => {
    void worker.watch({ cluster, signal: controller.signal, onChange: ({ what }) => resolve(what) });
  });
  const pollOptions = { timeout: 60_000, interval: 500 };
  const pauseAgain = async () => {
    await store.pauses.clear(cluster);
    await store.pauses.set(cluster, { by: 'x', because: 'y' });
    return Promise.race([seen, Promise.resolve('nothing yet')]);
  };
  await expect.poll(pauseAgain, pollOptions).toBe('pause');
  controller.abort();
});

test('the worker’s certificate cannot create users, grant roles or disable authentication', async () => {
  await expect(worker.access.setUp('worker')).rejects.toThrow(managerRefusedMessage);
  const { clientUrl: endpoint } = etcd.member('m1');
  const gateway = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('worker'), timeoutMs: 3_000 });
  const denied = 'permission denied';
  await expect(gateway.auth((auth) => auth.userAdd({ name: 'eve', options: { no_password: true } }))).rejects.toThrow(
    denied,
  );
  await expect(gateway.auth((auth) => auth.userGrantRole({ user: 'worker', role: 'root' }))).rejects.toThrow(denied);
  await expect(gateway.auth((auth) => auth.authDisable())).rejects.toThrow(denied);
  gateway.close();
});

test('a certificate from the CA grants no access unless it belongs to an etcd user', async () => {
  const vault = await storeOf('vault');
  await expect(vault.declarations.clusters()).rejects.toThrow(managerRefusedMessage);
  await expect(declare(vault)).rejects.toThrow(managerRefusedMessage);
});

describe('certificates created by deploy/prepare.sh', () => {
  const directory = mkdtempSync(join(tmpdir(), 'cke-prepare-'));
  const out = (name: string) => join(directory, 'out', name);
  /** Whether a server accepts a client with the named certificate. */
  const accepts = ({ clientUrl }: TestMember, name: string) =>
    new Promise<boolean>((resolve) => {
      const [cert, key] = ['crt', 'key'].map((extension) => readFileSync(out(`${name}.${extension}`)));
      const tls = { ca: readFileSync(out('ca/ca.crt')), cert, key, agent: false };
      get(`${clientUrl}/health`, tls, (answer) => resolve(answer.resume().statusCode === 200)).on('error', () =>
        resolve(false),
      );
    });

  const script = readFileSync(new URL('../../deploy/prepare.sh', import.meta.url), 'utf8').replaceAll('/out/', 'out/');
  const prepare = () =>
    run('sh', ['-c', `chown() { :; }\n${script}`], { cwd: directory, env: { ...env, CKE_UID: '1' } });
  const subjectOf = (name: string) => new X509Certificate(readFileSync(out(name))).subject;

  beforeAll(async () => {
    for (const name of ['ca', 'etcd', 'vault', 'temporal', 'manager', 'worker', 'credentials', 'snapshots'])
      mkdirSync(out(name), { recursive: true });
    for (const name of ['ca.crt', 'ca.key']) copyFileSync(etcd.authority.file(name), out(`ca/${name}`));
    // Start with the client certificate that release 0.1.0 left behind.
    for (const extension of ['crt', 'key'])
      copyFileSync(etcd.authority.file(`client.${extension}`), out(`manager/client.${extension}`));
    await prepare();
    const person = await makeClientCertificate({
      caDirectory: out('ca'),
      commonName: 'ada',
      role: 'administrator',
      days: 1,
    });
    writeFileSync(out('ada.crt'), person.certificate);
    writeFileSync(out('ada.key'), person.privateKey);
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  test('the manager’s certificate has the new common name `root`, so that the one from release 0.1.0 can be locked out', () => {
    expect(subjectOf('manager/client.crt')).toBe('CN=root');
  });

  test('a second run of the script keeps the certificates, because the worker exits when its certificate changes', async () => {
    const files = ['etcd/server', 'manager/client', 'manager/gateway', 'worker/client'].map((name) =>
      out(`${name}.crt`),
    );
    const before = files.map((file) => readFileSync(file, 'utf8'));
    await prepare();
    expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(before);
  });

  test('server certificates are not accepted as client certificates', async () => {
    const server = etcd.member('m1');
    for (const name of ['vault/server', 'etcd/server', 'manager/gateway'])
      expect(await accepts(server, name), name).toBe(false);
    for (const name of ['manager/client', 'worker/client', 'etcd/root', 'ada'])
      expect(await accepts(server, name), name).toBe(true);
    expect(subjectOf('worker/client.crt')).toBe('CN=worker');
  });

  /** etcd stands in for Temporal here: both verify certificates with Go's library. */
  test('a person’s certificate is rejected by a server that, like Temporal, trusts only the CA of the manager’s programs', async () => {
    const { authority } = etcd;
    const [ca, certificate, privateKey] = ['ca/ca.crt', 'temporal/temporal.crt', 'temporal/temporal.key'].map((name) =>
      readFileSync(out(name), 'utf8'),
    );
    const server = new TestMember({
      name: 'temporal',
      address: etcd.member('m1').address.replace(/\d+$/u, '2'),
      directory,
      binary: (await resolveTools(['etcd'], silentProgress()))('etcd'),
      authority: {
        ...authority,
        file: (name) => (name === 'ca.crt' ? out('temporal/programs.crt') : authority.file(name)),
        credentials: () => ({ ca: ca ?? '', certificate: certificate ?? '', privateKey: privateKey ?? '' }),
      },
    });
    await server.start([
      `--initial-advertise-peer-urls=${server.peerUrl}`,
      `--initial-cluster=temporal=${server.peerUrl}`,
    ]);
    try {
      for (const name of ['manager/client', 'worker/client']) expect(await accepts(server, name), name).toBe(true);
      for (const name of ['ada', 'etcd/root']) expect(await accepts(server, name), name).toBe(false);
    } finally {
      await server.end('SIGKILL');
    }
  });
});

test.each(['viewer', 'approver'] as const)('a person with the role %s can read but not write', async (role) => {
  const reader = await loginWithRole(`a-${role}`, role);
  expect(await reader.declarations.clusters()).toEqual([cluster]);
  expect(await reader.history.list(cluster, 10)).toEqual([]);
  const refused = { message: `the management etcd does not let a-${role} change this` };
  await expect(declare(reader)).rejects.toMatchObject(refused);
  await expect(reader.pauses.set(cluster, { by: 'x', because: 'y' })).rejects.toMatchObject({
    complaint: { got: `a login for the role ${role}`, want: 'a login for the role operator' },
  });
  await expect(reader.epochs.acquire(cluster)).rejects.toMatchObject(refused);
});

test('an operator can pause a cluster and record issued certificates, but cannot write the records that approvals depend on', async () => {
  const operator = await loginWithRole('otto', 'operator');
  const refused = 'does not let otto change this';
  await expect(declare(operator)).rejects.toThrow(refused);
  await expect(operator.inventory.setTemplate(cluster, { text: '', replaces: 0, by: 'x' })).rejects.toThrow(refused);
  await expect(operator.reboots.enqueue(cluster, 'worker-1', 'x')).rejects.toThrow(refused);
  const removal = { put: new Map(), remove: ['v1/Namespace/-/a'], by: 'x' };
  await expect(operator.resources.change(cluster, removal)).rejects.toThrow(refused);
  await operator.reboots.pause(cluster, { by: 'otto', because: 'a test' });
  await operator.pauses.set(cluster, { by: 'otto', because: 'a test' });
  await operator.pauses.clear(cluster);
  await operator.leases.grant(cluster, 'worker-1', { holder: 'otto', because: 'a test' });
  await operator.leases.release(cluster, 'worker-1');
  await operator.issued.append(cluster, issued);
  await operator.hostKeys.accept(cluster, '10.0.0.1', { key: 'ssh-ed25519 AAAA', by: 'otto' });
  await operator.resources.change(cluster, { put: new Map(), remove: ['v1/ConfigMap/default/a'] });
  await expect(operator.epochs.acquire(cluster)).rejects.toMatchObject({
    complaint: { want: expect.stringContaining('a login for the role administrator') },
  });
  await expect(operator.pauses.set('other', { by: 'otto', because: 'a test' })).rejects.toThrow(refused);
});

test.each<[string, () => Promise<unknown>]>([
  ['when the next person gets the role', () => loginWithRole('oleg', 'operator')],
  ['when the manager is set up again, as after an upgrade', () => store.access.setUp('client')],
])('a role’s permissions are reset to this release’s definition: %s', async (_when, refresh) => {
  const operator = await loginWithRole('olga', 'operator');
  const { clientUrl: endpoint } = etcd.member('m1');
  const root = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('client'), timeoutMs: 3_000 });
  const range = (key: string, end: string) => ({ key: Buffer.from(key), range_end: Buffer.from(end) });
  const clusterWidePermission = { permType: 'Readwrite', ...range('cke/production/', 'cke/production0') } as const;
  const pauseRange = range('cke/production/intent/pause', 'cke/production/intent/pausf');
  await root.auth((auth) => auth.roleGrantPermission({ name: 'cke-operator', perm: clusterWidePermission }));
  await root.auth((auth) => auth.roleRevokePermission({ role: 'cke-operator', ...pauseRange }));
  root.close();
  await declare(operator);
  await refresh();
  await expect(declare(operator)).rejects.toThrow('does not let olga change this');
  await operator.pauses.set(cluster, { by: 'olga', because: 'a test' });
  await operator.pauses.clear(cluster);
});

test('an administrator can also record who rotated the SSH key, but cannot write anything that approvals depend on', async () => {
  const administrator = await loginWithRole('ada', 'administrator');
  await administrator.pauses.set(cluster, { by: 'ada', because: 'a test' });
  await administrator.pauses.clear(cluster);
  await administrator.loginKeys.append(cluster, { at, by: 'ada', change: 'used', fingerprint: 'SHA256:AAAA' });
  const refused = { complaint: { want: expect.stringContaining('the manager itself') } };
  await expect(declare(administrator)).rejects.toMatchObject(refused);
  await expect(administrator.reboots.enqueue(cluster, 'worker-1', 'x')).rejects.toMatchObject(refused);
  await expect(administrator.access.revoke('otto')).rejects.toMatchObject(refused);
});

test('a new role replaces the old role, and deleting a user revokes the user’s logins', async () => {
  const login = await loginWithRole('lea', 'operator');
  const pause = () => login.pauses.set(cluster, { by: 'lea', because: 'a test' });
  await pause();
  await store.access.grantRole('lea', 'viewer', [cluster]);
  await login.pauses.get(cluster);
  await expect(store.pauses.clear(cluster).then(pause)).rejects.toThrow('does not let lea change this');
  expect(await store.access.revoke('lea')).toBe('ended');
  expect(await store.access.revoke('lea')).toBe('unknown');
  await expect(login.declarations.clusters()).rejects.toThrow('does not know lea');
});

test('after a person’s logins are revoked, a new login works and the revoked logins stay invalid', async () => {
  const stolen = await loginWithRole('bob', 'operator');
  await store.access.revoke('bob');
  const newLogin = await loginWithRole('bob', 'operator');
  await newLogin.pauses.set(cluster, { by: 'bob', because: 'a test' });
  await expect(stolen.pauses.clear(cluster)).rejects.toThrow('does not let bob change this');
  await expect(stolen.declarations.clusters()).rejects.toThrow('does not know bob');
  await newLogin.pauses.clear(cluster);
});

test('a login from an earlier release, whose etcd user is just the person’s name, works until it is revoked', async () => {
  const { clientUrl: endpoint } = etcd.member('m1');
  const root = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('client'), timeoutMs: 3_000 });
  await root.auth((auth) => auth.userAdd({ name: 'olaf', options: { no_password: true } }));
  root.close();
  expect(await store.access.grantRole('olaf', 'viewer', [cluster])).toBe('olaf');
  const earlier = await storeOf('olaf', 'viewer');
  expect(await earlier.declarations.clusters()).toEqual([cluster]);
  expect(await store.access.revoke('olaf')).toBe('ended');
  await loginWithRole('olaf', 'viewer');
  await expect(earlier.declarations.clusters()).rejects.toThrow('does not know olaf');
});

test('the names of the manager’s own certificates cannot be given to a person or revoked', async () => {
  for (const name of ['root', 'client', 'worker']) {
    await expect(store.access.grantRole(name, 'viewer', [])).rejects.toThrow('of the manager itself');
    await expect(store.access.revoke(name)).rejects.toThrow('of the manager itself');
  }
});

test('a copy of the manager’s certificate from release 0.1.0 no longer grants access', async () => {
  const legacyClient = await storeOf('client');
  const manager = await storeOf('root');
  await manager.access.setUp('client');
  expect(await legacyClient.declarations.clusters()).toEqual([cluster]);
  await manager.access.setUp('root');
  await expect(legacyClient.declarations.clusters()).rejects.toThrow(managerRefusedMessage);
  expect(await manager.access.roleOf('client')).toBeUndefined();
  expect(await manager.declarations.clusters()).toEqual([cluster]);
});

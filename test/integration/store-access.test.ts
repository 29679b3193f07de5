import { X509Certificate } from 'node:crypto';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env } from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openEtcdGateway } from '../../activities/etcd/gateway.ts';
import type { PersonRole } from '../../activities/vault/person-roles.ts';
import { personOf } from '../../activities/store/people.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/minors.ts';
import { makeClientCertificate } from '../../client/client-certificate.ts';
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
const open: Store[] = [];

/** A client of the management etcd, with a certificate from the manager's CA. `role` is the role that a login file would state. */
async function storeOf(user: string, role?: PersonRole): Promise<Store> {
  await etcd.authority.issue({ name: user, commonName: user, addresses: [] });
  const endpoints = etcd.members.map(({ clientUrl }) => clientUrl);
  const person = role && { name: personOf(user), role };
  const own = createStore({ endpoints, credentials: etcd.authority.credentials(user), person });
  open.push(own);
  return own;
}

async function admitted(name: string, role: PersonRole): Promise<Store> {
  return storeOf(await store.access.admit(name, role, [cluster]), role);
}

const refusesManager = "refuses the manager's own certificate";

/** Each call uses a different text, because an unchanged text would not be written. */
let revision = 0;
const declare = (one: Store) =>
  one.declarations.put(cluster, `revision: ${(revision += 1)}`, { kubernetesVersion, defaults: 1, by: 'x' });

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  store = await storeOf('client');
  await store.access.setUp('client');
  expect(await store.access.state()).toBe('off');
  await store.access.switchOn();
  worker = await storeOf('worker');
  await declare(worker);
});
afterAll(async () => {
  for (const one of open) one.close();
  await etcd?.down();
});

test('with authentication on, the worker can still write and watch, and repeating the setup changes nothing', async () => {
  await store.access.setUp('client');
  expect(await store.access.state()).toBe('on');
  const epoch = await worker.epochs.acquire(cluster);
  await worker.records.putEtcdRecord(cluster, { state: 'never' }, { version: '0', epoch });
  await worker.issued.append(cluster, issued);
  const ended = new AbortController();
  const seen = new Promise<string>((resolve) => {
    void worker.watch({ cluster, signal: ended.signal, onChange: ({ what }) => resolve(what) });
  });
  const soon = { timeout: 60_000, interval: 500 };
  const pauseAgain = async () => {
    await store.pauses.clear(cluster);
    await store.pauses.set(cluster, { by: 'x', because: 'y' });
    return Promise.race([seen, Promise.resolve('nothing yet')]);
  };
  await expect.poll(pauseAgain, soon).toBe('pause');
  ended.abort();
});

test('the worker’s certificate cannot create users, grant roles or disable authentication', async () => {
  await expect(worker.access.setUp('worker')).rejects.toThrow(refusesManager);
  const { clientUrl: endpoint } = etcd.member('m1');
  const own = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('worker'), timeoutMs: 3_000 });
  const denied = 'permission denied';
  await expect(own.auth((auth) => auth.userAdd({ name: 'eve', options: { no_password: true } }))).rejects.toThrow(
    denied,
  );
  await expect(own.auth((auth) => auth.userGrantRole({ user: 'worker', role: 'root' }))).rejects.toThrow(denied);
  await expect(own.auth((auth) => auth.authDisable())).rejects.toThrow(denied);
  own.close();
});

test('a certificate from the CA grants no access unless it belongs to an etcd user', async () => {
  const vault = await storeOf('vault');
  await expect(vault.declarations.clusters()).rejects.toThrow(refusesManager);
  await expect(declare(vault)).rejects.toThrow(refusesManager);
});

describe('certificates created by deploy/prepare.sh', () => {
  const home = mkdtempSync(join(tmpdir(), 'cke-prepare-'));
  const out = (name: string) => join(home, 'out', name);
  /** Whether a server accepts a client with the named certificate. */
  const opens = ({ clientUrl }: TestMember, name: string) =>
    new Promise<boolean>((resolve) => {
      const [cert, key] = ['crt', 'key'].map((end) => readFileSync(out(`${name}.${end}`)));
      const tls = { ca: readFileSync(out('ca/ca.crt')), cert, key, agent: false };
      get(`${clientUrl}/health`, tls, (answer) => resolve(answer.resume().statusCode === 200)).on('error', () =>
        resolve(false),
      );
    });

  const script = readFileSync(new URL('../../deploy/prepare.sh', import.meta.url), 'utf8').replaceAll('/out/', 'out/');
  const prepare = () => run('sh', ['-c', `chown() { :; }\n${script}`], { cwd: home, env: { ...env, CKE_UID: '1' } });
  const nameIn = (name: string) => new X509Certificate(readFileSync(out(name))).subject;

  beforeAll(async () => {
    for (const name of ['ca', 'etcd', 'vault', 'temporal', 'manager', 'worker', 'credentials', 'snapshots'])
      mkdirSync(out(name), { recursive: true });
    for (const name of ['ca.crt', 'ca.key']) copyFileSync(etcd.authority.file(name), out(`ca/${name}`));
    // Start with the client certificate that release 0.1.0 left behind.
    for (const end of ['crt', 'key']) copyFileSync(etcd.authority.file(`client.${end}`), out(`manager/client.${end}`));
    await prepare();
    const person = await makeClientCertificate({
      authority: out('ca'),
      commonName: 'ada',
      role: 'administrator',
      days: 1,
    });
    writeFileSync(out('ada.crt'), person.certificate);
    writeFileSync(out('ada.key'), person.privateKey);
  });
  afterAll(() => rmSync(home, { recursive: true }));

  test('the manager’s certificate gets a new name, because its certificate from release 0.1.0 stays valid for two years', () => {
    expect(nameIn('manager/client.crt')).toBe('CN=root');
  });

  test('a second run of the script keeps the certificates, because a new certificate would stop the worker', async () => {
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
      expect(await opens(server, name), name).toBe(false);
    for (const name of ['manager/client', 'worker/client', 'etcd/root', 'ada'])
      expect(await opens(server, name), name).toBe(true);
    expect(nameIn('worker/client.crt')).toBe('CN=worker');
  });

  /** etcd stands in for Temporal here: both verify certificates with Go's library. */
  test('a server that trusts only the CA for programs, as Temporal does, rejects a person’s login file', async () => {
    const { authority } = etcd;
    const [ca, certificate, privateKey] = ['ca/ca.crt', 'temporal/temporal.crt', 'temporal/temporal.key'].map((name) =>
      readFileSync(out(name), 'utf8'),
    );
    const server = new TestMember({
      name: 'temporal',
      address: etcd.member('m1').address.replace(/\d+$/u, '2'),
      directory: home,
      etcd: (await resolveTools(['etcd'], silentProgress()))('etcd'),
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
      for (const name of ['manager/client', 'worker/client']) expect(await opens(server, name), name).toBe(true);
      for (const name of ['ada', 'etcd/root']) expect(await opens(server, name), name).toBe(false);
    } finally {
      await server.end('SIGKILL');
    }
  });
});

test.each(['viewer', 'approver'] as const)('a person with the role %s can read but not write', async (role) => {
  const own = await admitted(`a-${role}`, role);
  expect(await own.declarations.clusters()).toEqual([cluster]);
  expect(await own.history.list(cluster, 10)).toEqual([]);
  const refused = { message: `the management etcd does not let a-${role} change this` };
  await expect(declare(own)).rejects.toMatchObject(refused);
  await expect(own.pauses.set(cluster, { by: 'x', because: 'y' })).rejects.toMatchObject({
    complaint: { got: `a login for the role ${role}`, want: 'a login for the role operator' },
  });
  await expect(own.epochs.acquire(cluster)).rejects.toMatchObject(refused);
});

test('an operator can pause and get certificates, but cannot write anything that approvals depend on', async () => {
  const own = await admitted('otto', 'operator');
  const refused = 'does not let otto change this';
  await expect(declare(own)).rejects.toThrow(refused);
  await expect(own.inventory.setTemplate(cluster, { text: '', replaces: 0, by: 'x' })).rejects.toThrow(refused);
  await expect(own.reboots.ask(cluster, 'worker-1', 'x')).rejects.toThrow(refused);
  const removal = { put: new Map(), remove: ['v1/Namespace/-/a'], by: 'x' };
  await expect(own.resources.change(cluster, removal)).rejects.toThrow(refused);
  await own.reboots.pause(cluster, { by: 'otto', because: 'a test' });
  await own.pauses.set(cluster, { by: 'otto', because: 'a test' });
  await own.pauses.clear(cluster);
  await own.leases.grant(cluster, 'worker-1', { holder: 'otto', because: 'a test' });
  await own.leases.release(cluster, 'worker-1');
  await own.issued.append(cluster, issued);
  await own.hostKeys.accept(cluster, '10.0.0.1', { key: 'ssh-ed25519 AAAA', by: 'otto' });
  await own.resources.change(cluster, { put: new Map(), remove: ['v1/ConfigMap/default/a'] });
  await expect(own.epochs.acquire(cluster)).rejects.toMatchObject({
    complaint: { want: expect.stringContaining('a login for the role administrator') },
  });
  await expect(own.pauses.set('other', { by: 'otto', because: 'a test' })).rejects.toThrow(refused);
});

test.each<[string, () => Promise<unknown>]>([
  ['when the next person gets the role', () => admitted('oleg', 'operator')],
  ['when the manager is set up again, as after an upgrade', () => store.access.setUp('client')],
])('a role gets the rights of this release %s', async (_when, refresh) => {
  const own = await admitted('olga', 'operator');
  const { clientUrl: endpoint } = etcd.member('m1');
  const root = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('client'), timeoutMs: 3_000 });
  const range = (key: string, end: string) => ({ key: Buffer.from(key), range_end: Buffer.from(end) });
  const all = { permType: 'Readwrite', ...range('cke/production/', 'cke/production0') } as const;
  const ofPauses = range('cke/production/intent/pause', 'cke/production/intent/pausf');
  await root.auth((auth) => auth.roleGrantPermission({ name: 'cke-operator', perm: all }));
  await root.auth((auth) => auth.roleRevokePermission({ role: 'cke-operator', ...ofPauses }));
  root.close();
  await declare(own);
  await refresh();
  await expect(declare(own)).rejects.toThrow('does not let olga change this');
  await own.pauses.set(cluster, { by: 'olga', because: 'a test' });
  await own.pauses.clear(cluster);
});

test('an administrator can also record who rotated the SSH key, but cannot write anything that approvals depend on', async () => {
  const own = await admitted('ada', 'administrator');
  await own.pauses.set(cluster, { by: 'ada', because: 'a test' });
  await own.pauses.clear(cluster);
  await own.loginKeys.append(cluster, { at, by: 'ada', change: 'used', fingerprint: 'SHA256:AAAA' });
  const refused = { complaint: { want: expect.stringContaining('the manager itself') } };
  await expect(declare(own)).rejects.toMatchObject(refused);
  await expect(own.reboots.ask(cluster, 'worker-1', 'x')).rejects.toMatchObject(refused);
  await expect(own.access.end('otto')).rejects.toMatchObject(refused);
});

test('a new role replaces the old role, and deleting a user revokes the user’s logins', async () => {
  const own = await admitted('lea', 'operator');
  const pause = () => own.pauses.set(cluster, { by: 'lea', because: 'a test' });
  await pause();
  await store.access.admit('lea', 'viewer', [cluster]);
  await own.pauses.get(cluster);
  await expect(store.pauses.clear(cluster).then(pause)).rejects.toThrow('does not let lea change this');
  expect(await store.access.end('lea')).toBe('ended');
  expect(await store.access.end('lea')).toBe('unknown');
  await expect(own.declarations.clusters()).rejects.toThrow('does not know lea');
});

test('after a person’s logins are revoked, a new login works and the revoked logins stay invalid', async () => {
  const stolen = await admitted('bob', 'operator');
  await store.access.end('bob');
  const own = await admitted('bob', 'operator');
  await own.pauses.set(cluster, { by: 'bob', because: 'a test' });
  await expect(stolen.pauses.clear(cluster)).rejects.toThrow('does not let bob change this');
  await expect(stolen.declarations.clusters()).rejects.toThrow('does not know bob');
  await own.pauses.clear(cluster);
});

test('a login from an earlier release, whose etcd user is just the person’s name, works until it is revoked', async () => {
  const { clientUrl: endpoint } = etcd.member('m1');
  const root = openEtcdGateway({ endpoint, credentials: etcd.authority.credentials('client'), timeoutMs: 3_000 });
  await root.auth((auth) => auth.userAdd({ name: 'olaf', options: { no_password: true } }));
  root.close();
  expect(await store.access.admit('olaf', 'viewer', [cluster])).toBe('olaf');
  const earlier = await storeOf('olaf', 'viewer');
  expect(await earlier.declarations.clusters()).toEqual([cluster]);
  expect(await store.access.end('olaf')).toBe('ended');
  await admitted('olaf', 'viewer');
  await expect(earlier.declarations.clusters()).rejects.toThrow('does not know olaf');
});

test('the names of the manager’s own certificates cannot be given to a person or revoked', async () => {
  for (const name of ['root', 'client', 'worker']) {
    await expect(store.access.admit(name, 'viewer', [])).rejects.toThrow('of the manager itself');
    await expect(store.access.end(name)).rejects.toThrow('of the manager itself');
  }
});

test('a copy of the manager’s certificate from release 0.1.0 no longer grants access', async () => {
  const former = await storeOf('client');
  const manager = await storeOf('root');
  await manager.access.setUp('client');
  expect(await former.declarations.clusters()).toEqual([cluster]);
  await manager.access.setUp('root');
  await expect(former.declarations.clusters()).rejects.toThrow(refusesManager);
  expect(await manager.access.roleOf('client')).toBeUndefined();
  expect(await manager.declarations.clusters()).toEqual([cluster]);
});

import { afterAll, describe, expect, test } from 'vitest';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import { uniqueClusterName, startTestStore } from '../fixtures/test-store.ts';

const { store, etcd, down } = await startTestStore();
afterAll(down);

test('a host key is pinned once, and kept until a person accepts another key', async () => {
  const cluster = uniqueClusterName();
  expect(await store.hostKeys.get(cluster, 'fd00::1')).toBeUndefined();
  expect(await store.hostKeys.pin(cluster, 'fd00::1', 'SHA256:aaa')).toBe('SHA256:aaa');
  expect(await store.hostKeys.pin(cluster, 'fd00::1', 'SHA256:bbb')).toBe('SHA256:aaa');
  const accepted = { key: 'SHA256:ccc', by: 'alice' };
  expect(await store.hostKeys.accept(cluster, 'fd00::1', accepted)).toBe('SHA256:aaa');
  expect(await store.hostKeys.pin(cluster, 'fd00::1', 'SHA256:bbb')).toBe('SHA256:ccc');
});

const report = (epoch: number): OperationReport => ({
  outcome: 'converged',
  rounds: 1,
  done: ['x'],
  failed: [],
  blockers: [{ gate: 'I-01', code: 'QuorumAtRisk', because: 'b', fix: 'f' }],
  waits: [],
  revision: 1,
  epoch,
});

const entry = (epoch: number) => ({
  at: new Date().toISOString(),
  because: 'timer',
  requestedBy: 'x',
  report: report(epoch),
});

test('history keeps the latest 1000 operations, newest first', async () => {
  const cluster = uniqueClusterName();
  for (let epoch = 1; epoch <= 1005; epoch++) await store.history.append(cluster, entry(epoch));
  await store.history.append(cluster, entry(1005));
  const listed = await store.history.list(cluster, 2000);
  expect(listed).toHaveLength(1000);
  expect([listed[0]?.report.epoch, listed.at(-1)?.report.epoch]).toEqual([1005, 6]);
  expect(await store.history.list(cluster, 3)).toHaveLength(3);
});

test('history drops `until: started` from a wait, because an older release could not read that value', async () => {
  const cluster = uniqueClusterName();
  const starting = { on: 'etcd on cp-1', because: 'it has just started' };
  const approval = { on: 'kubelet on cp-1', because: 'alice is asked', until: 'approval' as const };
  const waits = [{ ...starting, until: 'started' as const }, approval];
  await store.history.append(cluster, { ...entry(1), report: { ...report(1), waits } });
  const [listed] = await store.history.list(cluster, 1);
  expect(listed?.report.waits).toEqual([starting, approval]);
});

test('history keeps the nodes of blockers and failed steps, and reads the entries of 0.2.0, which have none', async () => {
  const cluster = uniqueClusterName();
  const failure = { step: 'run kubelet on w-1', code: 'CrashLoop', message: 'it dies' };
  const former = { ...report(1), failed: [failure] };
  const typed: OperationReport = {
    ...report(2),
    failed: [{ ...failure, kind: 'run-component', component: 'kubelet', nodes: ['w-1'] }],
    blockers: former.blockers.map((blocker) => ({ ...blocker, nodes: ['cp-1'] })),
  };
  for (const one of [former, typed]) await store.history.append(cluster, { ...entry(0), report: one });
  expect((await store.history.list(cluster, 2)).map((one) => one.report)).toEqual([typed, former]);
});

test('a lease keeps its kind', async () => {
  const request = { holder: 'alice', kind: 'runtime-change', because: 'any words' } as const;
  const cluster = uniqueClusterName();
  await store.leases.grant(cluster, 'w-1', request);
  expect((await store.records.all(cluster)).leases).toMatchObject({ 'w-1': request });
});

describe('a certificate that was issued to a person', () => {
  test('is recorded for a year, in time order, and only for its own cluster', async () => {
    const cluster = uniqueClusterName();
    const issuedRecord = (at: string, serial: string) => ({
      at,
      by: 'alice@bastion',
      user: 'alice',
      groups: ['viewers'],
      serial,
      notAfter: '2026-01-03T00:00:00.000Z',
    });
    const [first, second] = [
      issuedRecord('2026-01-01T00:00:00.000Z', '0a:0b'),
      issuedRecord('2026-01-02T00:00:00.000Z', '0c:0d'),
    ];
    await store.issued.append(cluster, second);
    await store.issued.append(cluster, first);
    expect(await store.issued.list(cluster, 10)).toEqual([second, first]);
    expect(await store.issued.list(cluster, 1)).toEqual([second]);
    expect(await store.issued.list(uniqueClusterName(), 10)).toEqual([]);
    const [endpoint = ''] = etcd.members.map(({ clientUrl }) => clientUrl);
    const client = openEtcdClient({ endpoint, credentials: etcd.credentials, timeoutMs: 1_500 });
    const { kvs } = await client.getAll().prefix(`cke/${cluster}/issued/`).exec();
    const leases = await Promise.all(kvs.map(({ lease }) => client.leaseClient.leaseTimeToLive({ ID: lease })));
    client.close();
    expect(
      leases.map(({ grantedTTL }) => Number(grantedTTL) / 86_400),
      'days',
    ).toEqual([365, 365]);
  });
});

test('SSH key rotations are recorded with their author, in time order, and only for their own cluster', async () => {
  const cluster = uniqueClusterName();
  const record = (at: string, change: 'used' | 'alone') => ({
    at,
    by: 'alice@bastion',
    change,
    fingerprint: 'SHA256:a',
  });
  const [first, second] = [record('2026-01-01T00:00:00.000Z', 'used'), record('2026-01-01T00:00:01.000Z', 'alone')];
  await store.loginKeys.append(cluster, second);
  await store.loginKeys.append(cluster, first);
  expect(await store.loginKeys.list(cluster)).toEqual([first, second]);
  expect(await store.loginKeys.list(uniqueClusterName())).toEqual([]);
});

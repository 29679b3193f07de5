import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { drillActivities } from '../../activities/backups/drill.ts';
import { snapshotBeforeChange } from '../../activities/backups/snapshots.ts';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import { createEtcdClusters, type EtcdClusters } from '../../activities/etcd/clusters.ts';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { BackupRecord } from '../../cluster/backups/backup.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { etcdTargetOf, startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

let etcd: TestEtcd;
let clusters: EtcdClusters;
let record: BackupRecord = { kept: [] };
const directory = mkdtempSync(join(tmpdir(), 'cke-drill-'));

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  clusters = createEtcdClusters();
  await clusters.enableAuthentication(etcdTargetOf(etcd));
  const client = openEtcdClient({ endpoint: etcd.member('m1').clientUrl, ...etcd, timeoutMs: 5_000 });
  for (const key of ['/registry/pods/a/1', '/registry/pods/a/2', '/registry/secrets/a/1', '/mine/1', 'plain'])
    await client.put(key).value('x');
  client.close();
  await etcd.authority.issue({ name: 'drill', commonName: 'drill', addresses: ['127.0.0.1'] });
});
afterAll(async () => {
  clusters?.close();
  await etcd?.down();
  rmSync(directory, { recursive: true });
});
afterEach(() => void vi.unstubAllEnvs());

const parsed = declare();
const declaration = { ...parsed, etcd_backup: { schedule: '0 * * * *', retention: 2, directory } };

function fakeDependencies() {
  const change = async (_cluster: string, update: (before: BackupRecord) => BackupRecord) =>
    void (record = update(record));
  const { ca, ...drillCredentials } = etcd.authority.credentials('drill');
  return {
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    store: { backups: { get: async () => record, change } },
    credentials: { etcd: async () => etcd.credentials },
    vault: { issue: async () => drillCredentials, authorityBundle: async () => ca },
  } as unknown as Parameters<typeof drillActivities>[0];
}

async function runDrill() {
  const toolPath = (await resolveTools(['etcd', 'etcdutl'], silentProgress())) as (name: string) => string;
  vi.stubEnv('PATH', `${dirname(toolPath('etcd'))}:${dirname(toolPath('etcdutl'))}:${process.env['PATH']}`);
  return drillActivities(fakeDependencies()).restoreForTest({ cluster: 'test' });
}

test('the drill passes if the restored snapshot has the cluster’s keys, and leaves no files behind', async () => {
  const { store, credentials } = fakeDependencies();
  const records = { all: async () => ({ etcd: { state: 'never' } }) };
  const { nodes } = etcdTargetOf(etcd);
  const snapshot: EtcdClusters['snapshot'] = (request) => clusters.snapshot({ ...request, nodes });
  const snapshotDeps = { store: { ...store, records }, credentials, etcd: { snapshot }, snapshots: directory };
  await snapshotBeforeChange(snapshotDeps as never, declaration);
  expect(record.counted?.keys).toEqual({ '/mine/': 1, '/registry/pods/': 2, '/registry/secrets/': 1, plain: 1 });
  const clusterDirectory = join(directory, 'test');
  mkdirSync(join(clusterDirectory, 'drill-of-a-killed-worker'));
  expect(await runDrill()).toMatchObject({ outcome: 'passed', keys: 5, place: record.kept[0]?.place });
  expect(record.drill).toMatchObject({ outcome: 'passed' });
  expect(readdirSync(clusterDirectory)).toHaveLength(1);
});

test('keys that are missing after the restore fail the drill', async () => {
  const counted = record.counted;
  if (counted === undefined) throw new Error('no key counts: the previous test must record them');
  record = { ...record, counted: { ...counted, keys: { ...counted.keys, '/registry/pods/': 3 } } };
  const failure = {
    message: expect.stringContaining('has different key counts'),
    got: '/registry/pods/: 2 keys instead of 3',
  };
  await expect(runDrill()).rejects.toMatchObject({ complaint: failure });
});

test('without the etcd binaries the drill is skipped, and reports which binaries are missing', async () => {
  vi.stubEnv('PATH', directory);
  const drill = await drillActivities(fakeDependencies()).restoreForTest({ cluster: 'test' });
  expect(drill).toMatchObject({
    outcome: 'skipped',
    because: expect.stringContaining("etcd and etcdutl can't be run"),
  });
});

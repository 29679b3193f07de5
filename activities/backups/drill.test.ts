import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { BackupRecord } from '../../cluster/backups/backup.ts';
import { drillActivities } from './drill.ts';
import { locationOfLocalPath } from './snapshot-file.ts';

/** The number of keys in the restored etcd, by prefix. */
const restoredKeyCounts = { '/registry/pods/': 2 };
vi.mock('./throw-away-etcd.ts', () => ({ inThrowAwayEtcd: async () => restoredKeyCounts }));

const directory = mkdtempSync(join(tmpdir(), 'cke-drill-'));
afterAll(() => rmSync(directory, { recursive: true }));
for (const program of ['etcd', 'etcdutl']) {
  writeFileSync(join(directory, program), '#!/bin/sh\n');
  chmodSync(join(directory, program), 0o755);
}

const at = '2026-01-01T00:00:00Z';
const place = locationOfLocalPath(join(directory, 'a.db'));
const keptSnapshots = [{ at, clusterId: 'c', revision: '10', bytes: 10, place }];

async function runDrill(before: BackupRecord) {
  vi.stubEnv('PATH', directory);
  let record = before;
  const deps = {
    declarations: { get: async () => ({ declaration: declare(), revision: 1 }) },
    store: {
      backups: {
        get: async () => record,
        change: async (_cluster: string, change: (known: BackupRecord) => BackupRecord) =>
          void (record = change(record)),
      },
    },
    credentials: { etcd: async () => ({}) },
    vault: { issue: async () => ({}), authorityBundle: async () => '' },
  } as unknown as Parameters<typeof drillActivities>[0];
  await drillActivities(deps)
    .restoreForTest({ cluster: 'test' })
    .finally(() => vi.unstubAllEnvs());
  return record.drill;
}

test('if the cluster’s keys were not counted for the snapshot, a restore drill reports that it compared nothing', async () => {
  expect(await runDrill({ kept: keptSnapshots, counted: { place, keys: restoredKeyCounts } })).not.toHaveProperty(
    'uncompared',
  );
  const nothingCounted = { outcome: 'passed', keys: 2, uncompared: expect.stringContaining('were not counted') };
  expect(await runDrill({ kept: keptSnapshots })).toMatchObject(nothingCounted);
  const otherSnapshotCounts = { place: locationOfLocalPath('/b.db'), keys: restoredKeyCounts };
  expect(await runDrill({ kept: keptSnapshots, counted: otherSnapshotCounts })).toMatchObject(nothingCounted);
});

test('after a skipped restore drill, the record still has the time when a drill last passed', async () => {
  const passed = { outcome: 'passed', at, place, keys: 2 } as const;
  expect(await runDrill({ kept: [], drill: passed })).toMatchObject({ outcome: 'skipped', passedAt: at });
});

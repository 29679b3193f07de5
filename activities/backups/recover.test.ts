import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { converged, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { EtcdObservation, EtcdRecord } from '../../cluster/observation.ts';
import { openSnapshotFile } from './snapshot-file.ts';
import { recoveryActivities } from './recover.ts';

const snapshots = mkdtempSync(join(tmpdir(), 'cke-recover-'));
afterAll(() => rmSync(snapshots, { recursive: true }));

const { declaration, observation } = converged(declare());
const unobservableEtcd: EtcdObservation = { state: 'unobservable', because: 'nobody answers' };
const settled = (directory: string) => ({ directory, memberId: directory, state: 'settled' as const });
const bootstrappedRecord: EtcdRecord = {
  state: 'done',
  token: 't',
  memberships: { 'cp-1': settled('m-1'), 'cp-2': settled('m-2'), 'cp-3': settled('m-3') },
};

let record: EtcdRecord;
beforeEach(() => void (record = bootstrappedRecord));

interface Scenario {
  etcd?: EtcdObservation;
  /** Nodes that still have their etcd data and a running etcd process. */
  intact?: string[];
  /** Set if the etcd database file changed while it was being copied. */
  writes?: 'yes';
}

function activitiesFor({ etcd = unobservableEtcd, intact = ['cp-1'], writes }: Scenario = {}) {
  let statCalls = 0;
  const filesOf = (name: string) => ({
    directoryState: async () => (intact.includes(name) ? 'intact' : 'empty'),
    stat: async () => ({ state: 'file', modifiedAt: writes ? String((statCalls += 1)) : 'then' }),
    downloadFile: async ({ to }: { to: string }) => writeFileSync(to, Buffer.alloc(4096, name)),
  });
  const status = { appliedIndex: '100', revision: '90' };
  const deps = {
    store: {
      epochs: { acquire: async () => 8, current: async () => 8 },
      records: {
        all: async () => ({ ...observation.records, etcd: record }),
        getEtcdRecord: async () => ({ record, version: '1' }),
        putEtcdRecord: async (_cluster: string, changed: EtcdRecord) => void (record = changed),
      },
    },
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    etcd: {
      observe: async () => etcd,
      statuses: async () => ['cp-1', 'cp-2', 'cp-3'].map((node) => ({ node, ...(node === 'cp-1' && { status }) })),
    },
    nodes: {
      docker: ({ name }: { name: string }) => ({
        inspect: async () => (intact.includes(name) ? { state: 'running' } : undefined),
      }),
      files: (_declaration: unknown, { name }: { name: string }) => filesOf(name),
    },
    credentials: { etcd: async () => ({}) },
    snapshots,
    pause: async () => undefined,
  } as unknown as Parameters<typeof recoveryActivities>[0];
  return recoveryActivities(deps);
}

const request = { cluster: declaration.name, from: 'cp-1', by: 'alice' };

describe('etcd is restored from the data of the surviving member', () => {
  test('the data is saved as a snapshot on this machine, and a restore from that snapshot is recorded', async () => {
    const activities = activitiesFor();
    expect(await activities.lookAtSurvivors(request)).toEqual([
      {
        node: 'cp-1',
        data: 'there',
        directory: '/var/lib/etcd-cke/m-1',
        process: 'runs',
        raftIndex: '100',
        revision: '90',
      },
      { node: 'cp-2', data: 'gone' },
      { node: 'cp-3', data: 'gone' },
    ]);
    await activities.beginRecovery(request);
    if (record.state !== 'started' || record.restore === undefined) throw new Error('no restore is on record');
    const { bytes, digest } = await openSnapshotFile(record.restore.place);
    expect([bytes, digest]).toEqual([4096 + 32, record.restore.digest]);
    expect(record.restore.before).toEqual({ 'cp-1': 'm-1', 'cp-2': 'm-2', 'cp-3': 'm-3' });
  });

  test('restoring a snapshot needs no surviving member, but is refused while etcd has a quorum, unless a restore has already begun', async () => {
    const { from: _from, ...restore } = request;
    const survivors = await activitiesFor({ intact: [] }).lookAtSurvivors(restore);
    expect(survivors.map(({ data }) => data)).toEqual(['gone', 'gone', 'gone']);
    await expect(
      activitiesFor({ etcd: observation.etcd, intact: ['cp-1', 'cp-2', 'cp-3'] }).lookAtSurvivors(restore),
    ).rejects.toThrow('3 of 3 voters are in sync');
    await activitiesFor().beginRecovery(request);
    expect(await activitiesFor({ etcd: observation.etcd }).lookAtSurvivors(restore)).toHaveLength(3);
  });

  test('a missing or incomplete snapshot file is noticed before anyone is asked to confirm', async () => {
    const { from: _from, ...restore } = request;
    const checkSnapshot = (name: string) =>
      activitiesFor().lookAtSurvivors({ ...restore, place: join(snapshots, name) });
    await expect(checkSnapshot('nope.db')).rejects.toThrow("nope.db can't be restored: there is no such file");
    writeFileSync(join(snapshots, 'db'), Buffer.alloc(4096));
    await expect(checkSnapshot('db')).rejects.toThrow('no checksum at its end');
    writeFileSync(join(snapshots, 'a.db'), Buffer.alloc(4096 + 32));
    expect(await checkSnapshot('a.db')).toHaveLength(3);
  });

  test('a retry copies nothing if the restore is already recorded', async () => {
    await activitiesFor().beginRecovery(request);
    const [recordBefore, files] = [record, readdirSync(join(snapshots, declaration.name))];
    await activitiesFor({ intact: [] }).beginRecovery(request);
    expect(record).toBe(recordBefore);
    expect(readdirSync(join(snapshots, declaration.name))).toEqual(files);
  });
});

test.each<[string, Scenario, string]>([
  ['the quorum is alive', { etcd: observation.etcd, intact: ['cp-1', 'cp-2', 'cp-3'] }, '3 of 3 voters are in sync'],
  ['the chosen member has no data', { intact: [] }, 'cp-1 has no data'],
  ['the chosen member’s database changes during the copy', { writes: 'yes' }, 'changed while it was being copied'],
])('no restore is recorded if %s', async (_, scenario, because) => {
  await expect(activitiesFor(scenario).beginRecovery(request)).rejects.toThrow(because);
  expect(record).toBe(bootstrappedRecord);
});

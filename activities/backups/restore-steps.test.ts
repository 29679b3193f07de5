import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { converged, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { EtcdRecord, ObservedNode } from '../../cluster/observation.ts';
import { restoreDirectory, stopForRestore } from './restore-steps.ts';
import type { EtcdDeps } from '../etcd/steps/access.ts';

const tempDir = mkdtempSync(join(tmpdir(), 'cke-restore-'));
afterAll(() => rmSync(tempDir, { recursive: true }));
const body = Buffer.alloc(1024, 1);
const file = Buffer.concat([body, createHash('sha256').update(body).digest()]);
const snapshotPath = join(tempDir, 'a.db');
writeFileSync(snapshotPath, file);
const digest = createHash('sha256').update(file).digest('hex');

const { declaration, observation } = converged(declare());
const mandate = { cluster: declaration.name, revision: 1, epoch: 7, node: 'cp-1' };

interface Scenario {
  digest?: string;
  directory?: ObservedNode['etcdDirectory'];
  exitCode?: number;
  /** `no`: the etcd record contains no restore request. By default it contains one. */
  restoreRequested?: 'no';
}

function fakeDeps(scenario: Scenario = {}) {
  const calls: string[] = [];
  const recordCall = (name: string) => async (what?: unknown) => {
    calls.push(`${name} ${typeof what === 'string' ? what : JSON.stringify(what)}`);
  };
  const memberships = { 'cp-1': { directory: 'm-2', state: 'first-start' as const } };
  const restore = {
    place: snapshotPath,
    digest: scenario.digest ?? digest,
    by: 'alice',
    at: '',
    before: { 'cp-1': 'm-1' },
  };
  const etcd: EtcdRecord = {
    state: 'started',
    token: 't',
    memberships,
    ...(scenario.restoreRequested !== 'no' && { restore }),
  };
  const labels = { 'cke.cluster': declaration.name, 'cke.epoch': '1', 'cke.spec': 'old spec' };
  let isRestored = false;
  const docker = {
    inspect: async (name: string) => {
      if (name === 'restore-id') return { id: name, state: 'exited', exitCode: scenario.exitCode ?? 0, labels };
      return name === 'cke-etcd-restore' ? undefined : { id: `${name}-id`, name, state: 'running', labels };
    },
    hasImage: async () => true,
    create: async ({ spec }: { spec: { command: string[] } }) => {
      calls.push(`run ${spec.command.slice(0, 5).join(' ')}`);
      isRestored = true;
      return { outcome: 'created', id: 'restore-id' };
    },
    start: async () => 'started',
    stop: recordCall('stop'),
    remove: recordCall('remove'),
    logs: async () => ['no space left'],
  };
  const files = {
    directoryState: async () => scenario.directory ?? (isRestored ? 'intact' : 'absent'),
    makeDirectories: async () => undefined,
    removeTree: recordCall('delete'),
    uploadFile: recordCall('upload'),
    renamePath: recordCall('rename'),
  };
  const wanted = async () => ({ component: 'etcd', container: { stop_seconds: 30 } });
  const deps = {
    nodeLookup: { declared: async () => ({ declaration, node: declaration.nodes[0], docker, files, wanted }) },
    fence: { mayAct: async () => undefined },
    store: { records: { all: async () => ({ ...observation.records, etcd }) } },
    pause: async () => undefined,
  } as unknown as EtcdDeps;
  return { deps, calls };
}

const volume = '/var/lib/etcd-cke';

describe('restoring a data directory from a snapshot', () => {
  test('the directory is built under a temporary name and renamed when complete; the previous directory is not touched (W-09)', async () => {
    const { deps, calls } = fakeDeps();
    await restoreDirectory(deps, mandate);
    expect(calls).toEqual([
      `delete ${volume}/m-2.unfinished`,
      expect.stringMatching(/^upload .*"to":".*m-2\.db"/u),
      `run etcdutl snapshot restore ${volume}/m-2.db --data-dir=${volume}/m-2.unfinished`,
      'remove restore-id',
      `rename {"from":"${volume}/m-2.unfinished","to":"${volume}/m-2"}`,
      `delete ${volume}/m-2.db`,
    ]);
  });

  test('a retry that finds the directory complete only removes the copy of the snapshot', async () => {
    const { deps, calls } = fakeDeps({ directory: 'intact' });
    await restoreDirectory(deps, mandate);
    expect(calls).toEqual([`delete ${volume}/m-2.db`]);
  });

  test('a snapshot file is refused if its digest has changed since the restore began', async () => {
    const { deps, calls } = fakeDeps({ digest: 'another' });
    await expect(restoreDirectory(deps, mandate)).rejects.toThrow('has changed since the restore began');
    expect(calls).toEqual([]);
  });

  test('if etcdutl fails, its output is reported and the directory is not renamed', async () => {
    const { deps, calls } = fakeDeps({ exitCode: 1 });
    await expect(restoreDirectory(deps, mandate)).rejects.toMatchObject({ complaint: { got: 'no space left' } });
    expect(calls.join()).not.toContain('rename');
  });

  test('nothing is stopped or restored unless an operator has requested the restore', async () => {
    const { deps, calls } = fakeDeps({ restoreRequested: 'no' });
    await expect(restoreDirectory(deps, mandate)).rejects.toMatchObject({ complaint: { code: 'StalePlan' } });
    await expect(stopForRestore(deps, mandate)).rejects.toMatchObject({ complaint: { code: 'StalePlan' } });
    expect(calls).toEqual([]);
  });
});

test('before a restore, the node’s old API server is stopped and removed, then its old etcd member', async () => {
  const { deps, calls } = fakeDeps();
  await stopForRestore(deps, mandate);
  expect(calls).toEqual(['stop kube-apiserver-id', 'remove kube-apiserver-id', 'stop etcd-id', 'remove etcd-id']);
});

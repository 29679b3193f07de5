import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { BackupOutcome } from '../../../activities/contracts/operations.ts';
import { boundaryText, withWorkerKills, type Boundary } from '../support/worker-kills.ts';
import { dataDirectory, loseData } from '../etcd/etcd-data-loss.ts';
import { fromJson } from '../support/json.ts';
import { prepareKubectl, ensureCluster } from '../support/cluster-setup.ts';
import {
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  memberNames,
  reconcileIsNoOp,
  reconcile,
  run,
  formatSeconds,
  until,
} from '../support/harness.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];
const nodesThatLoseData = ['cp-2', 'cp-3'];

/** The points at which the Temporal worker is killed, in order. */
const killPoints: Boundary[] = ['beginRestore', 'stopForRestore', 'restoreDirectory', 'concludeBootstrap'].flatMap(
  (activity) => (['before', 'after'] as const).map((when) => ({ activity, when })),
);

describe('etcd is restored from a snapshot', { timeout: 1_200_000 }, () => {
  const setup = { snapshotLocation: '', oldDataDirectory: '' };

  beforeAll(async () => {
    await ensureCluster();
    await kubectl('create', 'configmap', 'kept', '--from-literal=a=1');
    const json = await run('cke-client', 'etcd', 'backup', '--cluster', cluster, '--output', 'json');
    const outcome = fromJson<BackupOutcome>(json);
    if (outcome.outcome !== 'kept') throw new Error(outcome.outcome);
    setup.snapshotLocation = outcome.backup.place;
    await kubectl('create', 'configmap', 'later', '--from-literal=a=1');
    setup.oldDataDirectory = await dataDirectory('cp-1');
  });
  afterAll(async () => {
    await kubectl('delete', 'configmap', 'kept', 'later', '--ignore-not-found');
  });

  test('a restore is refused while etcd has a healthy quorum', async () => {
    const { code, stderr } = await restore('--accept-loss');
    expect(code, stderr).toBe(1);
    expect(stderr).toContain('the cluster is healthy: 3 of 3 voters are in sync');
  });

  test('after two of three members have lost their data, a restore is refused without --accept-loss', async () => {
    for (const name of nodesThatLoseData) await loseData(name);
    await until('a quorum that is lost', async () => (await reconcile()).outcome === 'blocked' || undefined, {
      seconds: 120,
    });
    const { code, stderr } = await restore();
    expect(code, stderr).toBe(1);
    expect(stderr).toContain('--accept-loss');
  });

  test(`etcd restarts from the snapshot, although the Temporal worker is killed ${killPoints.map(boundaryText).join(', ')}`, async () => {
    const begun = performance.now();
    await withWorkerKills(killPoints, async () => {
      await until('a recorded restore request', requestRestore, { seconds: 300, everyMilliseconds: 1000 });
      await until('an operation that finds nothing to do', reconcileIsNoOp, { seconds: 900, everyMilliseconds: 2000 });
    });
    printMeasurement('restore while the worker is killed repeatedly', formatSeconds(performance.now() - begun));
    expect(await memberNames()).toEqual(controlPlanes);
  });

  test('data written before the snapshot is present, data written after it is gone, and the cluster works', async () => {
    await prepareKubectl();
    expect(await kubectl('get', 'configmap', '-o', 'name')).toContain('configmap/kept');
    expect(await kubectl('get', 'configmap', '-o', 'name')).not.toContain('configmap/later');
    await kubectl('create', 'configmap', 'later', '--from-literal=a=2');
    await until('nodes that are ready', allReady, { seconds: 120, everyMilliseconds: 2000 });
    await expectLabAsDeclared();
  });

  test('the old data directory is left in place (W-09), and the copies of the snapshot are removed', async () => {
    const volume = setup.oldDataDirectory.slice(0, setup.oldDataDirectory.lastIndexOf('/'));
    expect(await dataDirectory('cp-1')).not.toBe(setup.oldDataDirectory);
    expect(await lab.node('cp-1').exec(['ls', `${setup.oldDataDirectory}/member`])).toContain('wal');
    for (const name of controlPlanes)
      expect(await lab.node(name).exec(['ls', volume])).not.toMatch(/\.db$|unfinished/mu);
  });

  const restore = (...options: string[]) =>
    cke('etcd', 'restore', setup.snapshotLocation, '--confirm', cluster, '--cluster', cluster, ...options);

  /** Requests the restore. The test retries this while Temporal workers are being killed; a repeated request starts no second restore. */
  async function requestRestore(): Promise<true | undefined> {
    const { stderr } = await restore('--accept-loss', '--no-wait');
    return /the restore is requested|the cluster is healthy/u.test(stderr) || undefined;
  }
});

async function allReady(): Promise<true | undefined> {
  const conditions = '{range .items[*]}{.status.conditions[?(@.type=="Ready")].status} {end}';
  const states = (await kubectl('get', 'nodes', '-o', `jsonpath=${conditions}`)).trim().split(' ');
  return states.every((state) => state === 'True') || undefined;
}

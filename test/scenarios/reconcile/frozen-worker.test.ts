import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import { pickReplacementNodes } from '../etcd/replacement-nodes.ts';
import { allContainers, containerIds } from '../support/containers.ts';
import { recordCreations } from './creations.ts';
import { replaceNodeDespiteWorkerKills } from '../support/worker-kills.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { freezeDuringActivity, resumeFrozen, withFrozenWorkers } from './freezing.ts';
import { ensureCluster, untilClean } from '../support/cluster-setup.ts';
import {
  apply,
  printMeasurement,
  history,
  lab,
  memberNames,
  reconcile,
  formatSeconds,
  until,
  untilConverged,
} from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

/** Long enough for a woken worker to finish the action it was frozen in, and any work it then fetches from Temporal. */
const awakeMilliseconds = 15_000;

describe('a Temporal worker is frozen (SIGSTOP) while it makes a change, and wakes up late', () => {
  beforeAll(ensureCluster);
  beforeEach(() => lab.endWorkers('kill'));
  afterAll(() => lab.endWorkers('kill'));

  test('a worker frozen during an activity does no harm when it wakes after another worker has run a newer operation', async () => {
    const [firstWorkerPid = 0] = await lab.startWorkers();
    const { applied } = await applyAndFreeze(firstWorkerPid);
    await lab.startWorkers({ from: 2 });
    expect(await applied).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    const epoch = await lastEpoch();
    expect(await apply(declarationWithFlags(9))).toMatchObject({ outcome: 'converged', failed: [] });
    expect(await lastEpoch(), 'a newer epoch').toBeGreaterThan(epoch);
    await expectHarmless([firstWorkerPid]);
  });

  test('a worker frozen before adding a member does no harm if it wakes in the same operation, after the member was added', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    await underLoad('replacement with a worker that adds the member late', async () => {
      await withFrozenWorkers(['addLearner'], async (frozen) => {
        const replacing = replaceNodeDespiteWorkerKills(outgoing, incoming);
        await until('a member added by another worker', () => isMember(incoming), {
          seconds: 400,
          everyMilliseconds: 500,
        });
        resumeFrozen(frozen);
        await replacing;
        await untilClean(outgoing);
        await untilConverged(400);
      });
    });
    expect(await memberNames()).toEqual([...remaining, incoming].sort());
    await expectLabAsDeclared();
  });

  test('workers freeze just before changing etcd’s members or data, and wake after the replacement: they do no harm', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    await underLoad('replacement with four frozen workers', async () => {
      const begun = performance.now();
      const frozen = await withFrozenWorkers(etcdChangeActivities, async () => {
        await replaceNodeDespiteWorkerKills(outgoing, incoming);
        await untilClean(outgoing);
        await untilConverged(400);
      });
      printMeasurement('replacement with four frozen workers', formatSeconds(performance.now() - begun));
      expect(await reconcile(), 'an operation after the freeze').toMatchObject({ outcome: 'converged', done: [] });
      await expectHarmless(frozen);
    });
    expect(await memberNames()).toEqual([...remaining, incoming].sort());
    await expectLabAsDeclared();
  });
});

/** The activities that change etcd, in the order in which a node replacement runs them. */
const etcdChangeActivities = ['startLearner', 'promoteLearner', 'removeMember', 'trashDirectory'];

/** Applies new flags repeatedly, until the single Temporal worker has been frozen during an activity that changes a node. */
async function applyAndFreeze(workerPid: number): Promise<{ applied: Promise<OperationReport> }> {
  for (let verbosity = 3; verbosity < 9; verbosity += 1) {
    let isApplyDone = false;
    const applied = apply(declarationWithFlags(verbosity)).finally(() => (isApplyDone = true));
    applied.catch(() => undefined);
    if (await freezeDuringActivity(['installFiles', 'replaceContainer'], workerPid, () => isApplyDone))
      return { applied };
    await applied;
  }
  throw new Error('the worker was never caught in the middle of a change');
}

/** Writes a declaration that causes every scheduler and kubelet container to be recreated. */
function declarationWithFlags(verbosity: number): string {
  return writeDeclaration((document) => {
    document.setIn(['options', 'kube-scheduler', 'extra_args'], [`--v=${verbosity}`]);
    document.setIn(['options', 'kubelet', 'config', 'maxPods'], 70 + verbosity);
  });
}

async function lastEpoch(): Promise<number> {
  return (await history(1))[0]?.report.epoch ?? 0;
}

async function isMember(node: string): Promise<true | undefined> {
  return (await memberNames()).some((name) => name.startsWith(node)) || undefined;
}

/** Wakes the frozen workers in a converged cluster, and checks that they change no container, etcd member or file. */
async function expectHarmless(frozen: readonly number[]): Promise<void> {
  const before = { ids: await containerIds(), members: await memberNames() };
  const creations = await recordCreations();
  resumeFrozen(frozen);
  await sleep(awakeMilliseconds);
  expect(await creations.end()).toEqual({});
  expect({ ids: await containerIds(), members: await memberNames() }).toEqual(before);
  expect((await allContainers()).every(({ running, name }) => running || name === 'cke-files')).toBe(true);
  expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
}

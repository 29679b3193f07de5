import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { beforeEach, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import { recordCreations } from './creations.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import { apply, printMeasurement, lab, reconcile, formatSeconds, untilConverged } from '../support/harness.ts';
import { runningActivities, withTemporal } from '../support/temporal-server.ts';
import { expectClusterIntact } from '../support/intact.ts';

/** The activities during which the worker is killed, in the order in which a bootstrap reaches them. */
const activitiesToInterrupt = ['checkNode', 'installFiles', 'replaceContainer', 'awaitHealthy', 'restartMember'];

interface Kill {
  readonly activity: string;
  /** How many `installFiles` activities were running when the worker was killed. Each installs one file set. */
  readonly fileSets: number;
}

describe('the worker is killed with SIGKILL at five different moments of a bootstrap', () => {
  // A retry of the test must also start with bare machines.
  beforeEach(async () => {
    await freshLab();
    await lab.startWorkers();
  });

  test('new workers finish the work of the killed ones: nothing is done twice or left incomplete', async () => {
    const file = writeDeclaration();
    const creations = await recordCreations();
    const begun = performance.now();
    const applied = apply(file);
    const kills = await withTemporal((client) => killAtEachMoment(client, applied));
    printMeasurement('bootstrap with five kills of the worker', formatSeconds(performance.now() - begun));
    printMeasurement(
      'killed in the middle of',
      kills.map(({ activity, fileSets }) => `${activity} (${fileSets})`).join(', '),
    );
    expect(kills.map(({ activity }) => activity)).toEqual(activitiesToInterrupt);
    // On a busy machine the first operation may give up on a step. A later operation completes the work automatically.
    await untilConverged(300);
    expect(createdTooOften(await creations.end()), 'containers that were created too often').toEqual([]);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    const interruptedFileSets = kills.reduce((sum, { fileSets }) => sum + fileSets, 0);
    await expectClusterIntact({ declaration: readFileSync(file, 'utf8'), interruptedFileSets });
    await prepareKubectl();
  }, 1_200_000);
});

/** Kills the worker once during each activity in `activitiesToInterrupt`, and starts a new worker. Returns when the apply has finished. */
async function killAtEachMoment(client: Client, applied: Promise<OperationReport>): Promise<Kill[]> {
  const kills: Kill[] = [];
  const applyFinished = new AbortController();
  void applied.catch(() => undefined).then(() => applyFinished.abort());
  for (const activity of activitiesToInterrupt) {
    const [pid = 0] = await lab.startWorkers();
    while (!applyFinished.signal.aborted && !(await runningActivities(client, pid)).includes(activity)) await sleep(20);
    if (applyFinished.signal.aborted) break;
    process.kill(pid, 'SIGKILL');
    // Temporal has not noticed the kill yet, so the activities it lists as started are the ones that were interrupted.
    const interrupted = await runningActivities(client, pid);
    kills.push({ activity, fileSets: interrupted.filter((name) => name === 'installFiles').length });
    await lab.endWorkers('kill');
  }
  await lab.startWorkers();
  await applied;
  return kills;
}

/** Lists containers that were created too often. An etcd container is created twice: for the first start, then with its settled spec. */
function createdTooOften(counts: Record<string, number>): string[] {
  return Object.entries(counts).flatMap(([key, count]) =>
    count > (key.endsWith('/etcd') ? 2 : 1) ? [`${key}: ${count}`] : [],
  );
}

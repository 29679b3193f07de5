import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { beforeEach, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../cluster/plan.ts';
import { recordCreations } from './creations.ts';
import { writeDeclaration } from './declaration.ts';
import { freshLab, prepareKubectl } from './cluster-setup.ts';
import { apply, printMeasurement, lab, reconcile, seconds, untilConverged } from './story.ts';
import { runningActivities, withTemporal } from './temporal-server.ts';
import { expectClusterIntact } from './intact.ts';

/** The activities during which the worker is killed, in the order in which a bootstrap reaches them. */
const moments = ['checkNode', 'installFiles', 'replaceContainer', 'awaitHealthy', 'restartMember'];

interface Kill {
  readonly activity: string;
  /** How many file sets were being installed when the worker was killed. */
  readonly sets: number;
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
    printMeasurement('bootstrap with five kills of the worker', seconds(performance.now() - begun));
    printMeasurement('killed in the middle of', kills.map(({ activity, sets }) => `${activity} (${sets})`).join(', '));
    expect(kills.map(({ activity }) => activity)).toEqual(moments);
    // On a busy machine the first operation may give up on a step. A later operation completes the work automatically.
    await untilConverged(300);
    expect(onlyOnce(await creations.end()), 'containers that were made more than once').toEqual([]);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    const setsLost = kills.reduce((sum, { sets }) => sum + sets, 0);
    await expectClusterIntact({ declaration: readFileSync(file, 'utf8'), setsLost });
    await prepareKubectl();
  }, 1_200_000);
});

/** Kills the worker once during each activity in `moments`, and starts a new worker. Returns when the apply has finished. */
async function killAtEachMoment(client: Client, applied: Promise<OperationReport>): Promise<Kill[]> {
  const kills: Kill[] = [];
  const over = new AbortController();
  void applied.catch(() => undefined).then(() => over.abort());
  for (const activity of moments) {
    const [pid = 0] = await lab.startWorkers();
    while (!over.signal.aborted && !(await runningActivities(client, pid)).includes(activity)) await sleep(20);
    if (over.signal.aborted) break;
    process.kill(pid, 'SIGKILL');
    // Temporal has not noticed the kill yet, so the activities it lists as started are the ones that were interrupted.
    const dyingIn = await runningActivities(client, pid);
    kills.push({ activity, sets: dyingIn.filter((name) => name === 'installFiles').length });
    await lab.endWorkers('kill');
  }
  await lab.startWorkers();
  await applied;
  return kills;
}

/** Lists the containers that were created too often. An etcd container is created twice: for the first start, then with its final spec. */
function onlyOnce(counts: Record<string, number>): string[] {
  return Object.entries(counts).flatMap(([place, count]) =>
    count > (place.endsWith('/etcd') ? 2 : 1) ? [`${place}: ${count}`] : [],
  );
}

import { expect } from 'vitest';
import { boundaryText, withWorkerKillAtEachBoundary, withWorkerKills, type Boundary } from '../support/worker-kills.ts';
import { untilClean } from '../support/cluster-setup.ts';
import { printMeasurement, memberNames, reconcileIsNoOp, reconcile, formatSeconds, until } from '../support/harness.ts';
import { underLoad, type DowntimeExcuses } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

/** Temporal takes 10 s to notice that its worker was killed, and a scenario kills the worker about 70 times. */
export const scenarioTimeoutSeconds = 2400;

type Scenario = (excuses: DowntimeExcuses) => Promise<void>;

/**
 * Runs the scenario, and kills the Temporal worker once at each boundary: just before and just after each activity. The scenario must
 * reach every boundary in `requiredBoundaries`. Afterwards nothing may be lost, half done or duplicated.
 */
export async function expectSurvivesKillAtEachBoundary(
  what: string,
  requiredBoundaries: readonly Boundary[],
  scenario: Scenario,
): Promise<void> {
  const begun = performance.now();
  const deathBoundaries = await underLoad(what, (excuses) => withWorkerKillAtEachBoundary(() => scenario(excuses)));
  printMeasurement(`${what}: ${deathBoundaries.length} deaths`, formatSeconds(performance.now() - begun));
  printMeasurement('died', deathBoundaries.join(', '));
  await expectRecovered();
  expect(
    requiredBoundaries.map(boundaryText).filter((boundary) => !deathBoundaries.includes(boundary)),
    'required boundaries that were never reached',
  ).toEqual([]);
}

/** Like `expectSurvivesKillAtEachBoundary`, but kills the worker only at the given boundaries, in that order. */
export async function expectSurvivesKillsAt(boundaries: readonly Boundary[], scenario: Scenario): Promise<void> {
  const begun = performance.now();
  const what = boundaries.map(boundaryText).join(', ');
  await underLoad(what, (excuses) => withWorkerKills(boundaries, () => scenario(excuses)));
  printMeasurement('… duration, including recovery', formatSeconds(performance.now() - begun));
  await expectRecovered();
}

async function expectRecovered(): Promise<void> {
  expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [], blockers: [] });
  await expectLabAsDeclared();
}

/**
 * Waits until etcd has exactly `members`, the `removed` machines have no containers, and nothing is left to do. Temporal workers may die
 * meanwhile.
 */
export async function untilSettled(members: readonly string[], removed: readonly string[]): Promise<void> {
  const wanted = members.toSorted().join();
  const waitOptions = { seconds: scenarioTimeoutSeconds, everyMilliseconds: 2000 };
  await until(`the members ${wanted}`, async () => (await memberNames()).join() === wanted || undefined, waitOptions);
  for (const name of removed) await untilClean(name, scenarioTimeoutSeconds);
  await until('an operation that finds nothing to do', reconcileIsNoOp, waitOptions);
}

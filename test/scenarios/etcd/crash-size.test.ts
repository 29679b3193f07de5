import { afterAll, beforeAll, describe, test } from 'vitest';
import { boundaryText, retryUntilDeclared, type Boundary } from '../support/worker-kills.ts';
import { spare } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, lab } from '../support/harness.ts';
import { secondSpare, withControlPlanes } from './control-plane-sets.ts';
import { boundariesOf, boundariesPerExtraRun } from './boundaries.ts';
import { expectSurvivesKillsAt, expectSurvivesKillAtEachBoundary, untilSettled } from './expect-survives.ts';

const three = ['cp-1', 'cp-2', 'cp-3'];
const added = [spare, secondSpare];
const five = [...three, ...added];
const none: Boundary[] = [];

beforeAll(async () => {
  await ensureCluster();
  await lab.addNode(secondSpare);
});
afterAll(async () => {
  await ensureCluster();
  await lab.removeNode(secondSpare);
});

const [growing, shrinking] = [
  boundariesPerExtraRun(boundariesOf.additions),
  boundariesPerExtraRun(boundariesOf.removals),
];
const runs = Array.from({ length: Math.max(growing.length, shrinking.length) }, (_, index) => {
  const [grow, shrink] = [growing[index] ?? none, shrinking[index] ?? none];
  return { grow, shrink, at: [...grow, ...shrink].map(boundaryText).join(', ') };
});

describe('3 → 5 → 3 control planes, and the Temporal worker dies', () => {
  test('at every activity boundary while control planes are added', () =>
    expectSurvivesKillAtEachBoundary('3 → 5', boundariesOf.additions, resizeScenario(five, [])));
  test('at every activity boundary while control planes are removed', () =>
    expectSurvivesKillAtEachBoundary('5 → 3', boundariesOf.removals, resizeScenario(three, added)));
  test.each(runs)('$at', async ({ grow, shrink }) => {
    await expectSurvivesKillsAt(grow, resizeScenario(five, []));
    await expectSurvivesKillsAt(shrink, resizeScenario(three, added));
  });
});

/**
 * Returns a scenario that resizes the control plane to `names`. `apply` may fail because the Temporal worker keeps dying. It is retried
 * only until the declaration is accepted; the restarted worker then finishes the resize without the client.
 */
function resizeScenario(names: readonly string[], removed: readonly string[]): () => Promise<void> {
  return async () => {
    await retryUntilDeclared(() => apply(withControlPlanes(names)), { come: names, go: removed });
    await untilSettled(names, removed);
  };
}

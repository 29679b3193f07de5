import { afterAll, beforeAll, describe, test } from 'vitest';
import { spare } from '../support/declaration.ts';
import { retryUntilDeclared } from '../support/worker-kills.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, lab } from '../support/harness.ts';
import { secondSpare, withControlPlanes } from './control-plane-sets.ts';
import { boundariesOf } from './boundaries.ts';
import { expectSurvivesKillAtEachBoundary, untilSettled } from './expect-survives.ts';

const before = ['cp-1', 'cp-2', 'cp-3'];
const added = [secondSpare, 'spare-3'];
const after = [spare, ...added];

describe('one declaration replaces all three control planes with other machines', () => {
  beforeAll(async () => {
    await ensureCluster();
    for (const name of added) await lab.addNode(name);
  });
  afterAll(async () => {
    await apply(withControlPlanes(before, { replaced: 'rolling' }));
    await untilSettled(before, after);
    for (const name of added) await lab.removeNode(name);
  });

  test('even if the Temporal worker dies at every activity boundary', () =>
    expectSurvivesKillAtEachBoundary(
      'three swapped',
      [...boundariesOf.additions, ...boundariesOf.removals],
      async () => {
        const declaration = withControlPlanes(after, { replaced: 'rolling' });
        await retryUntilDeclared(() => apply(declaration), { come: after, go: before });
        await untilSettled(after, before);
      },
    ));
});

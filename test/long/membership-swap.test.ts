import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { spare } from '../e2e/declaration.ts';
import { applyUntilConverged, secondSpare, withControlPlanes } from '../e2e/control-plane-sets.ts';
import { ensureCluster, untilClean } from '../e2e/cluster-setup.ts';
import { cke, lab, memberNames, reconcile } from '../e2e/harness.ts';
import { underLoad } from '../e2e/under-load.ts';
import { expectLabAsDeclared } from '../e2e/intact.ts';

const before = ['cp-1', 'cp-2', 'cp-3'];
const added = [secondSpare, 'spare-3'];
const after = [spare, ...added];

describe('one declaration replaces all three control planes with other machines, while clients write', () => {
  beforeAll(async () => {
    await ensureCluster();
    for (const name of added) await lab.addNode(name);
  });
  afterAll(async () => {
    for (const name of added) await lab.removeNode(name);
  });

  test('without rolling_replace the declaration is refused, the error names that setting, and nothing changes', async () => {
    const { code, stderr } = await cke('apply', withControlPlanes(after), '--yes');
    expect(code).toBe(1);
    expect(stderr).toContain('0 of 3 control planes would stay');
    expect(stderr).toContain('update_strategy.rolling_replace: true');
    expect(await memberNames()).toEqual(before);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });

  test('with rolling_replace the control planes are replaced one by one, and the old machines are cleaned up', () =>
    underLoad('all three control planes swapped', async () => {
      await applyUntilConverged('three swapped', withControlPlanes(after, { replaced: 'rolling' }));
      expect(await memberNames()).toEqual(after);
      for (const name of before) await untilClean(name);
      await expectLabAsDeclared();
      expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [], blockers: [] });
    }));

  test('the control planes can be moved back to the original machines', () =>
    underLoad('all three control planes swapped back', async () => {
      await applyUntilConverged('three swapped back', withControlPlanes(before, { replaced: 'rolling' }));
      expect(await memberNames()).toEqual(before);
      for (const name of after) await untilClean(name);
      await expectLabAsDeclared();
    }));
});

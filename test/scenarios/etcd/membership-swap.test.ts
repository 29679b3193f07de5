import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { spare } from '../support/declaration.ts';
import { applyUntilConverged, secondSpare, withControlPlanes } from './control-plane-sets.ts';
import { ensureCluster, prepareKubectl, untilClean } from '../support/cluster-setup.ts';
import { apply, cke, kubectl, lab, memberNames, planOf, reconcile, until, untilConverged } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const before = ['cp-1', 'cp-2', 'cp-3'];
const added = [secondSpare, 'spare-3'];
const after = [spare, ...added];

/** Runs a pod that can't be evicted until the PodDisruptionBudget `protected` is deleted. */
async function runProtectedPodOn(nodeName: string): Promise<void> {
  await kubectl('run', 'protected', '--image=cke.lab/echo:1', `--overrides=${JSON.stringify({ spec: { nodeName } })}`);
  await kubectl('wait', 'pod/protected', '--for=condition=Ready', '--timeout=60s');
  await kubectl('create', 'pdb', 'protected', '--selector=run=protected', '--min-available=1');
}

async function waitsForDrain(): Promise<true | undefined> {
  const { waits } = await planOf();
  return waits.some(({ because }) => because.includes('reaches only the former control planes')) || undefined;
}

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

  test('rolling_replace replaces the control planes one by one; the last old etcd member stays until the old nodes are drained', () =>
    underLoad('all three control planes swapped', async () => {
      await runProtectedPodOn('cp-1');
      const applied = apply(withControlPlanes(after, { replaced: 'rolling' }));
      await until('the last old member waits for the drain', waitsForDrain, { seconds: 400, everyMilliseconds: 2000 });
      expect(await memberNames()).toEqual([expect.stringMatching(/^cp-/), ...after]);

      await prepareKubectl();
      await kubectl('delete', 'pdb', 'protected');
      // The 200 s limit detects a kubelet that is cut off from the API servers: its node's drain would take five minutes.
      for (const name of before) await untilClean(name, 200);
      await applied;
      await untilConverged(120);
      expect(await memberNames()).toEqual(after);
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

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { spare } from '../support/declaration.ts';
import { applyUntilConverged, secondSpare, withControlPlanes } from './control-plane-sets.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { cke, lab, memberNames, reconcile, untilConverged } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const three = ['cp-1', 'cp-2', 'cp-3'];
const five = [...three, spare, secondSpare];

describe('the cluster grows from three control planes to five and shrinks back, while clients write', () => {
  beforeAll(async () => {
    await ensureCluster();
    await lab.addNode(secondSpare);
  });
  afterAll(async () => {
    await lab.node('cp-3').powerOn();
    await ensureCluster();
    await lab.removeNode(secondSpare);
  });

  test('3 → 5: learners are added one at a time', () =>
    underLoad('3 → 5 control planes', async () => {
      await applyUntilConverged('3 → 5', withControlPlanes(five));
      expect(await memberNames()).toEqual(five.toSorted());
      await expectLabAsDeclared();
    }));

  test('5 → 3 is refused while a control plane that would stay is down: the error gives the quorum numbers, and nothing changes', () =>
    underLoad('a shrink that is refused', async (load) => {
      load.excuse('cp-3');
      await lab.node('cp-3').powerOff();
      const { code, stderr } = await cke('apply', withControlPlanes(three), '--yes');
      expect(code).toBe(1);
      expect(stderr).toContain('spare-1, spare-2 (in sync) would be removed while cp-3 is');
      expect(stderr).toContain('2 of the 3 remaining members are in sync, and a quorum needs 2');
      expect(await memberNames()).toEqual(five.toSorted());
      await lab.node('cp-3').powerOn();
      await untilConverged(180);
      load.stopExcusing('cp-3');
      expect(await memberNames()).toEqual(five.toSorted());
    }));

  test('5 → 3: members are removed one at a time, and their machines are cleaned up', () =>
    underLoad('5 → 3 control planes', async () => {
      await applyUntilConverged('5 → 3', withControlPlanes(three));
      expect(await memberNames()).toEqual(three);
      await expectLabAsDeclared();
    }));

  test('removing two of three control planes at once is refused, because they are a majority', async () => {
    const { code, stderr } = await cke('apply', withControlPlanes(['cp-1']), '--yes');
    expect(code).toBe(1);
    expect(stderr).toContain('1 of 3 control planes would stay (cp-2, cp-3 would leave)');
    expect(stderr).toContain('only 1 would stay, but a quorum needs 2');
    expect(await memberNames()).toEqual(three);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});

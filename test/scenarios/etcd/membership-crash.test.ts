import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from './replacement-nodes.ts';
import { replaceNodeDespiteWorkerKills, withWorkerKills, type Boundary } from '../support/worker-kills.ts';
import { ensureCluster, untilClean } from '../support/cluster-setup.ts';
import { printMeasurement, memberNames, reconcile, formatSeconds, untilConverged } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const killAfter = (activity: string): Boundary => ({ activity, when: 'after' });

/** The Temporal worker is killed after each of these activities. The replacement of a control plane runs them in this order. */
const killPoints: Boundary[] = [
  'recordMembership',
  'addLearner',
  'startLearner',
  'restartMember',
  'promoteLearner',
  'removeMember',
  'stopRemovedMember',
  'trashDirectory',
  'removeFiles',
].map(killAfter);

describe('the Temporal worker is killed right after it has made a change, before it can report the change', () => {
  beforeAll(ensureCluster);

  test('new Temporal workers detect the changes already made, and finish replacing a control plane', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    await underLoad('replacement with the worker killed after each change', async () => {
      const begun = performance.now();
      await withWorkerKills(killPoints, async () => {
        await replaceNodeDespiteWorkerKills(outgoing, incoming);
        await untilClean(outgoing);
        await untilConverged(400);
      });
      printMeasurement(
        `replacement with the Temporal worker killed ${killPoints.length} times`,
        formatSeconds(performance.now() - begun),
      );
      expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [] });
      expect(await memberNames()).toEqual([...remaining, incoming].sort());
      await expectLabAsDeclared();
    });
  });
});

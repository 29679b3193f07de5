import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from './replacement-nodes.ts';
import { reportsNodeBlocker } from './node-blocker.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { lab, memberNames, reconcile, replaceNode, until, untilConverged } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

describe('a control plane is replaced, while clients write', () => {
  beforeAll(ensureCluster);

  test('when another control plane loses power, a blocker names that node, and the replacement waits until the node is back', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    const [victim = ''] = remaining;
    await underLoad('power lost in the middle of a replacement', async (load) => {
      const replacing = replaceNode(outgoing, incoming);
      replacing.catch(() => undefined);
      await until('the new member', async () => (await memberNames()).find((name) => name.startsWith(incoming)), {
        seconds: 300,
        everyMilliseconds: 500,
      });
      load.excuse(victim);
      await lab.node(victim).powerOff();
      await until('a blocker for the dead node', () => reportsNodeBlocker(victim), {
        seconds: 300,
        everyMilliseconds: 1000,
      });
      await replacing;
      const nodes = (await memberNames()).map((name) => name.split(' ')[0]);
      expect(nodes, 'no member is removed while the node is off').toEqual([outgoing, ...remaining, incoming].sort());
      await lab.node(victim).powerOn();
      const wanted = [...remaining, incoming].sort().join();
      await until('three members', async () => (await memberNames()).join() === wanted || undefined, {
        seconds: 300,
        everyMilliseconds: 2000,
      });
      load.stopExcusing(victim);
      await untilConverged(300);
      expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [] });
      await expectLabAsDeclared();
    });
  });
});

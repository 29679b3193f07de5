import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from './replacement-nodes.ts';
import { kubernetesNodes, ensureCluster, untilClean } from '../support/cluster-setup.ts';
import { printMeasurement, lab, replaceNode, formatSeconds, untilConverged } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectMembers, expectLabAsDeclared } from '../support/intact.ts';

describe('another machine replaces a control plane while clients write', () => {
  beforeAll(ensureCluster);

  test('a healthy control plane: the new member is added before the old one is removed, and the old machine is cleaned', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    await underLoad('replacement of a healthy control plane', async () => {
      await replace(outgoing, incoming);
      await expectMembers([...remaining, incoming]);
      await expectLabAsDeclared();
      expect((await kubernetesNodes()).map(({ metadata }) => metadata.name)).not.toContain(outgoing);
    });
  });

  test('a failed control plane: its member is removed first, and its machine is cleaned when it comes back', async () => {
    const { outgoing, remaining, incoming } = await pickReplacementNodes();
    await underLoad('replacement of a dead control plane', async (load) => {
      load.excuse(outgoing);
      await lab.node(outgoing).powerOff();
      await replace(outgoing, incoming);
      await expectMembers([...remaining, incoming]);
      // Check the disk before the machine is powered on, because the manager may clean the machine as soon as it is back.
      expect(
        readdirSync(join(lab.node(outgoing).disk, 'docker/containers')),
        'containers left on the disk',
      ).not.toEqual([]);
      await lab.node(outgoing).powerOn();
      const begun = performance.now();
      await untilClean(outgoing);
      printMeasurement(
        'from power-on until the machine is cleaned automatically',
        formatSeconds(performance.now() - begun),
      );
      await untilConverged(300);
      await expectLabAsDeclared();
    });
  });
});

/** Replaces a node, and prints how long the cluster took to converge. */
async function replace(old: string, replacement: string): Promise<void> {
  const begun = performance.now();
  const report = await replaceNode(old, replacement);
  // On a busy machine the first operation may give up on a step. A later operation completes the work automatically.
  if (report.outcome !== 'converged') await untilConverged(400);
  printMeasurement(`${old} → ${replacement}: ${report.outcome}`, formatSeconds(performance.now() - begun));
}

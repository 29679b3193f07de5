import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerIds, containerOn, changedContainers } from '../support/containers.ts';
import { recordCreations } from './creations.ts';
import { declaredNames, workerNames, writeDeclaration } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, printMeasurement, lab, reconcile, formatSeconds, until } from '../support/harness.ts';
import { untilActivityRuns } from '../support/temporal-server.ts';

describe('two Temporal workers run at once, and one is killed during an operation', () => {
  beforeAll(ensureCluster);
  afterAll(async () => {
    await lab.endWorkers();
  });

  test('no step is done twice', async () => {
    const controlPlanes = declaredNames.filter((name) => !workerNames.includes(name));
    const expectedRecreated = [
      ...controlPlanes.map((node) => `${node}/kube-scheduler`),
      ...declaredNames.map((node) => `${node}/kubelet`),
    ].sort();
    const [firstPid = 0] = await lab.startWorkers({ count: 2 });
    // Reset the declaration: if the test is retried, the first attempt may already have applied the changes below.
    await apply(writeDeclaration());
    const before = await containerIds();
    const creations = await recordCreations();
    const begun = performance.now();
    const applied = apply(
      writeDeclaration((document) => {
        document.setIn(['options', 'kube-scheduler', 'extra_args'], ['--v=3']);
        document.setIn(['options', 'kubelet', 'config', 'maxPods'], 78);
      }),
    );
    await untilActivityRuns('replaceContainer');
    process.kill(firstPid, 'SIGKILL');
    const report = await applied;
    printMeasurement('two workers, one killed: apply', formatSeconds(performance.now() - begun));
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(changedContainers(before, await containerIds())).toEqual(expectedRecreated);
    expect(await creations.end()).toEqual(Object.fromEntries(expectedRecreated.map((key) => [key, 1])));
    expect(report.done.toSorted(), 'a step appears twice in the report').toEqual([...new Set(report.done)].sort());
  });

  test('the remaining Temporal worker continues alone', async () => {
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });

  test.each(['stop', 'kill'] as const)(
    'a component that dies while no Temporal worker is running is repaired as soon as one starts (%s)',
    async (how) => {
      await lab.endWorkers(how);
      const node = lab.node('worker-1');
      await node.exec(['docker', 'kill', 'kube-proxy']);
      await lab.startWorkers();
      await until('kube-proxy runs again', async () => (await containerOn(node, 'kube-proxy'))?.running || undefined, {
        seconds: 90,
      });
    },
  );
});

import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { repository } from '../../../lab/state.ts';
import { containerIds, changedContainers } from '../support/containers.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { freshLab, kubernetesNodes, prepareKubectl } from '../support/cluster-setup.ts';
import { apply, printMeasurement, history, kubectl, lab, reconcile, formatSeconds, until } from '../support/harness.ts';

describe('from five bare machines to a cluster', () => {
  beforeAll(async () => {
    await freshLab();
    await lab.startWorkers();
  });

  test('apply converges, and five nodes are Ready', async () => {
    const begun = performance.now();
    const report = await apply(writeDeclaration());
    printMeasurement('bootstrap of 3 control planes and 2 workers', formatSeconds(performance.now() - begun));
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [], waits: [] });
    await prepareKubectl();
    const nodes = await kubernetesNodes();
    expect(nodes.map(({ metadata }) => metadata.name).sort()).toEqual(declaredNames);
  });

  test('pods respond through a Service to requests from another node', async () => {
    await kubectl('apply', '--filename', join(repository, 'lab/demo/workload.yaml'));
    await kubectl('rollout', 'status', 'deployment/echo', '--timeout=120s');
    const address = await kubectl('get', 'service', 'echo', '--output', 'jsonpath={.spec.clusterIP}');
    const answers = new Set<string>();
    await until(
      'responses from more than one pod',
      async () => {
        const answer = await lab.node('worker-1').fetch(`http://${address}/`);
        if (answer !== undefined) answers.add(answer.trim());
        return answers.size > 1 || undefined;
      },
      { seconds: 60 },
    );
    for (const answer of answers) expect(answer).toContain('echo-');
  });

  test('a second reconcile does nothing: no step, no changed container, no entry in the history', async () => {
    const [before, historyBefore] = [await containerIds(), await history()];
    const begun = performance.now();
    const report = await reconcile();
    printMeasurement(
      'reconcile of a cluster that is as declared, with cke-client',
      formatSeconds(performance.now() - begun),
    );
    expect(report).toMatchObject({ outcome: 'converged', done: [], rounds: 1 });
    expect(changedContainers(before, await containerIds())).toEqual([]);
    expect(await history()).toEqual(historyBefore);
  });
});

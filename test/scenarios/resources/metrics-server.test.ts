import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { run as runProgram } from '../../../lab/command.ts';
import { Progress } from '../../../lab/progress.ts';
import { writeAtomically } from '../../../lab/state.ts';
import { resolveTools } from '../../../lab/toolchain.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import { moduleSources } from '../support/sources.ts';
import { apply, cke, cluster, kubectl, lab, planOf, reconcile, until } from '../support/harness.ts';

const source = join(import.meta.dirname, 'metrics-server.yaml');
const image = 'registry.k8s.io/metrics-server/metrics-server:v0.8.0';
const waitOptions = { seconds: 180, everyMilliseconds: 2000 };

/** Writes the shared test cluster's declaration plus the add-on. The declaration overrides the image in the add-on's manifests. */
const writeDeclarationWithAddon = (): string =>
  writeDeclaration((document) =>
    document.set(
      'addons',
      document.createNode([
        {
          name: 'metrics-server',
          source,
          sha256: createHash('sha256').update(readFileSync(source)).digest('hex'),
          images: { 'example.com/metrics-server:of-somebody': image },
        },
      ]),
    ),
  );

/** Waits until `kubectl top` reports metrics for every node. */
async function untilAllNodesHaveMetrics(): Promise<void> {
  const allNodesHaveMetrics = async () => {
    const lines = (await kubectl('top', 'nodes', '--no-headers')).trim().split('\n');
    const nodesWithMetrics = lines
      .filter((line) => /^\S+\s+\d+m\s+\d+%\s+\d+Mi/.test(line))
      .map((line) => line.split(/\s+/)[0]);
    return declaredNames.every((name) => nodesWithMetrics.includes(name)) || undefined;
  };
  await until('kubectl top nodes', allNodesHaveMetrics, waitOptions);
}

async function untilDeploymentIsGone(): Promise<void> {
  const getDeployment = () => kubectl('get', 'deployment', 'metrics-server', '-n', 'kube-system', '--ignore-not-found');
  await until('no metrics-server', async () => (await getDeployment()) === '' || undefined, waitOptions);
}

beforeAll(async () => {
  await freshLab({ images: 'metrics-server too' });
  await lab.startWorkers();
  expect(await apply(writeDeclaration())).toMatchObject({ outcome: 'converged' });
  await prepareKubectl();
});

describe('metrics-server is an add-on', () => {
  test('the add-on is applied with the declaration, and uses the declared image', async () => {
    expect(await apply(writeDeclarationWithAddon())).toMatchObject({ outcome: 'converged', failed: [] });
    const path = 'jsonpath={.spec.template.spec.containers[0].image}';
    expect(await kubectl('get', 'deployment', 'metrics-server', '-n', 'kube-system', '-o', path)).toBe(image);
    await kubectl('rollout', 'status', '-n', 'kube-system', 'deployment/metrics-server', '--timeout=180s');
  });

  test('kubectl top reports metrics for every node, and for pods', async () => {
    await untilAllNodesHaveMetrics();
    const hasPodMetrics = async () =>
      /cluster-dns-\S+\s+\d+m\s+\d+Mi/.test(await kubectl('top', 'pods', '-n', 'kube-system')) || undefined;
    await until('kubectl top pods', hasPodMetrics, waitOptions);
  });

  test('a further reconcile has nothing to do, and the plan is empty', async () => {
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect((await planOf(writeDeclarationWithAddon())).steps).toEqual([]);
  });

  test('the add-on’s objects are deleted when it is removed from the declaration', async () => {
    expect(await apply(writeDeclaration())).toMatchObject({ outcome: 'converged' });
    await untilDeploymentIsGone();
    expect((await cke('resource', 'list', '--cluster', cluster)).stdout).not.toContain('metrics-server');
  });
});

/** Renders the unmodified upstream chart with Helm, for the image that the lab has. The chart comes from metrics-server's Go module. */
async function renderedChart(): Promise<string> {
  const sources = await moduleSources('metrics-server', 'sigs.k8s.io/metrics-server');
  const helm = (await resolveTools(['helm'], new Progress()))('helm');
  const chart = join(sources, 'charts/metrics-server');
  const values = ['--namespace', 'kube-system', '--set', 'image.tag=v0.8.0'];
  return runProgram(helm, ['template', 'metrics-server', chart, ...values]);
}

describe('the Helm chart of metrics-server is applied as a set of resources', () => {
  const file = () => join(lab.paths.directory, 'chart.yaml');
  const resource = (...args: string[]) => cke('resource', ...args, '--cluster', cluster, '--output', 'json');

  test('Helm’s output is applied unmodified, and metrics-server works', async () => {
    writeAtomically(file(), await renderedChart());
    const { code, stdout, stderr } = await resource('set', file(), '--wait');
    expect(code, stderr).toBe(0);
    expect(fromJson(stdout)).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    await kubectl('rollout', 'status', '-n', 'kube-system', 'deployment/metrics-server', '--timeout=180s');
    await untilAllNodesHaveMetrics();
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });

  test('the chart’s objects are deleted by resource delete --file', async () => {
    const { code, stderr } = await resource('delete', '--file', file());
    expect(code, stderr).toBe(0);
    await untilDeploymentIsGone();
  });
});

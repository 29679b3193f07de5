import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { nodesOf, type Step } from '../../../cluster/reconcile/step.ts';
import { containerIds, changedContainers } from '../support/containers.ts';
import { declaredNames, nodeEntry, spare, workerNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { freshSpare, kubernetesNodes, ensureCluster, untilReady } from '../support/cluster-setup.ts';
import { apply, printMeasurement, kubectl, lab, planOf, reconcile, formatSeconds } from '../support/harness.ts';

interface Edit {
  readonly what: string;
  readonly change: (document: Document) => void;
  /** The kind that all planned steps must have, followed by their component if they have one, e.g. `run-component kubelet`. */
  readonly planned: string;
  /** The `node/container` of each container that must be recreated. No other container may be recreated. */
  readonly recreated: readonly string[];
  /** Checks in the cluster that the edit has taken effect. */
  readonly expectApplied?: () => Promise<void>;
}

const controlPlanes = declaredNames.filter((name) => !workerNames.includes(name));

const edits: Edit[] = [
  {
    what: 'a label of one worker node',
    change: (document) => document.setIn(['nodes', 3, 'labels'], document.createNode({ 'example.com/rack': 'r7' })),
    planned: 'update-node-attributes',
    recreated: [],
    expectApplied: async () => expect(await rackLabel()).toBe('r7'),
  },
  {
    what: 'an extra argument of kube-scheduler',
    change: (document) => document.setIn(['options', 'kube-scheduler', 'extra_args'], ['--v=1']),
    planned: 'run-component kube-scheduler',
    recreated: controlPlanes.map((node) => `${node}/kube-scheduler`),
  },
  {
    what: 'the configuration of the kubelet',
    change: (document) => document.setIn(['options', 'kubelet', 'config', 'maxPods'], 77),
    planned: 'run-component kubelet',
    recreated: declaredNames.map((node) => `${node}/kubelet`),
    expectApplied: async () => {
      for (const name of declaredNames) expect(await maxPodsOf(name)).toBe(77);
    },
  },
];

describe('an edit of the declaration changes only what is necessary, as plan predicted', () => {
  beforeAll(ensureCluster);
  afterAll(ensureCluster);

  test.each(edits)('$what', async ({ what, change, planned, recreated, expectApplied }) => {
    await apply(writeDeclaration());
    const before = await containerIds();
    const file = writeDeclaration(change);
    const plan = await planOf(file);
    expect(plan.steps.map(kindAndComponentOf), 'plan').toEqual(plan.steps.map(() => planned));
    expect(plan.steps.length).toBeGreaterThan(0);
    expect(changedContainers(before, await containerIds()), 'plan recreates no container').toEqual([]);
    const begun = performance.now();
    const report = await apply(file);
    printMeasurement(`${what}: apply`, `${formatSeconds(performance.now() - begun)}, ${report.done.length} steps`);
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(changedContainers(before, await containerIds())).toEqual([...recreated].sort());
    expect((await planOf()).steps).toEqual([]);
    await expectApplied?.();
  });

  test('a label removed from the declaration is removed from the Node', async () => {
    await apply(writeDeclaration(edits[0]?.change));
    await apply(writeDeclaration());
    expect(await rackLabel()).toBeUndefined();
  });

  test('the kubelets in a pool run with the pool’s settings, and no other node is touched', async () => {
    const [pooled = '', other = ''] = workerNames;
    await apply(writeDeclaration());
    const before = await maxPodsOf(other);
    const config = { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', maxPods: 88 };
    const file = writeDeclaration((document) => {
      document.set('pools', [{ name: 'big', labels: { 'example.com/pool': 'big' }, kubelet: { config } }]);
      const nodes = declaredNames.map((name) => ({ ...nodeEntry(name), ...(name === pooled && { pool: 'big' }) }));
      document.set('nodes', document.createNode(nodes));
    });
    const report = await apply(file);
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(report.done.filter((step) => !step.includes(pooled))).toEqual([]);
    expect([await maxPodsOf(pooled), await maxPodsOf(other)]).toEqual([88, before]);
    const path = 'jsonpath={.metadata.labels.example\\.com/pool}';
    expect(await kubectl('get', 'node', pooled, '--output', path)).toBe('big');
    await apply(writeDeclaration());
    expect(await kubectl('get', 'node', pooled, '--output', path)).toBe('');
  });
});

async function maxPodsOf(name: string): Promise<number> {
  const text = await kubectl('get', '--raw', `/api/v1/nodes/${name}/proxy/configz`);
  return fromJson<{ kubeletconfig: { maxPods: number } }>(text).kubeletconfig.maxPods;
}

describe('a worker node is added to the declaration', () => {
  beforeAll(ensureCluster);
  afterAll(async () => {
    await ensureCluster();
    await lab.run('kubectl', ['delete', 'node', spare, '--ignore-not-found']);
    await freshSpare();
  });

  test('no other node is touched', async () => {
    // If the test is retried, the worker node may have been added already.
    await apply(writeDeclaration());
    const before = await containerIds();
    const file = writeDeclaration((document) => document.addIn(['nodes'], document.createNode(nodeEntry(spare))));
    const plan = await planOf(file);
    expect([...new Set(plan.steps.flatMap(nodesOf))]).toEqual([spare]);
    const report = await apply(file);
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(report.done.filter((step) => !step.includes(spare))).toEqual([]);
    const changed = changedContainers(before, await containerIds());
    expect(changed.filter((key) => !key.startsWith(`${spare}/`))).toEqual([]);
    expect(changed).toContain(`${spare}/kubelet`);
    await untilReady(spare, 'True');
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});

async function rackLabel(): Promise<string | undefined> {
  const node = (await kubernetesNodes()).find(({ metadata }) => metadata.name === workerNames[0]);
  return node?.metadata.labels['example.com/rack'];
}

function kindAndComponentOf(step: Step): string {
  return 'component' in step ? `${step.kind} ${step.component}` : step.kind;
}

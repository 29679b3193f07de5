import { hash } from 'node:crypto';
import { defaultPayloadConverter } from '@temporalio/common';
import { describe, expect, test, vi } from 'vitest';
import { kubernetesActivities } from '../../activities/kubernetes/steps.ts';
import { createPayloadCodec } from '../../activities/manager/payloads/codec.ts';
import { nodeTable } from '../../client/reconcile/status-text.ts';
import { plain } from '../../client/terminal/paint.ts';
import { viewCertificates } from '../../cluster/certificates/view.ts';
import { departedNodes } from '../../cluster/declaration/enrolled.ts';
import { parseDeclaration } from '../../cluster/declaration/parse/parse.ts';
import { forecast } from '../../cluster/forecast/forecast.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import type { Facts } from '../../cluster/reconcile/facts.ts';
import type { SetAside } from '../../cluster/reconcile/step.ts';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import { crashLooping, missingContainer, outdated, unreachable } from '../../cluster/reconcile/testing/situations.ts';
import { viewCluster } from '../../cluster/view.ts';
import { declareFleet, fleetYaml, withRecords } from '../fleet/declare-fleet.ts';

const few = converged(declareFleet(625));
const many = converged(declareFleet(5_000));

/** Copies the facts so that a test can modify the observation. */
const copyOf = ({ declaration, observation, setAside }: Facts): Facts => ({
  declaration,
  observation: structuredClone(observation),
  setAside,
});

const workerNodesOf = ({ declaration }: Facts): string[] => declaration.nodes.slice(3).map(({ name }) => name);

/**
 * Returns the lowest CPU time of three runs, in milliseconds. A warm-up run first compiles the code and fills caches. Only this thread is
 * measured, because other threads may still be garbage-collecting after earlier test files.
 */
function cpuMilliseconds(run: () => unknown): number {
  run();
  const spent = Array.from({ length: 3 }, () => {
    const before = process.threadCpuUsage();
    run();
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / 1000;
  });
  return Math.min(...spent);
}

/** Returns the factor by which CPU time grows for eight times as many nodes: 8 if growth is linear, 64 if it is quadratic. */
function cpuGrowthFactor<T>(prepare: (facts: Facts) => T, run: (prepared: T) => unknown): number {
  const [small, large] = [prepare(few), prepare(many)];
  // Run the small case eight times, so that both measurements take about equally long and a busy machine disturbs both alike.
  const eightSmallRuns = () => Array.from({ length: 8 }, () => run(small));
  return (8 * cpuMilliseconds(() => run(large))) / cpuMilliseconds(eightSmallRuns);
}

/** Makes a third of the worker nodes unreachable, and records a failed step for another third. */
function withFailingWorkers(facts: Facts): Facts {
  const workers = workerNodesOf(facts);
  const third = Math.floor(workers.length / 3);
  const setAside = workers.slice(-third).map((node): SetAside => {
    const because = `${node} (10.1.2.3): the image registry.example.com/kubernetes/kubelet:v1.34.4 cannot be pulled: i/o timeout`;
    const fix = `on ${node}: docker pull registry.example.com/kubernetes/kubelet:v1.34.4`;
    return { step: 'run-component', component: 'kubelet', node, code: 'ImageMissing', because, fix };
  });
  return { ...unreachable(...workers.slice(0, third))(copyOf(facts)), setAside };
}

// A noisy machine can spoil one measurement, but quadratic growth fails every attempt.
describe('run time grows at most linearly with the number of nodes', { retry: 2 }, () => {
  test('making a decision', () => {
    expect(cpuGrowthFactor((facts) => facts, decide)).toBeLessThan(20);
    expect(cpuGrowthFactor(withFailingWorkers, decide)).toBeLessThan(20);
  });

  test('forecasting a plan (limited to six rounds for the small cluster, and to two for the large cluster)', () => {
    expect(cpuGrowthFactor(withoutWorkerComponents, forecast)).toBeLessThan(15);
  });

  test('finding the nodes that have left the declaration', () => {
    const { declaration, observation } = withRecords(few);
    let reads = 0;
    const nodes = new Proxy(declaration.nodes, { get: (all, key) => (reads++, Reflect.get(all, key)) });
    expect(departedNodes({ nodes }, observation.records.nodes)).toEqual([]);
    expect(reads).toBeLessThan(10 * declaration.nodes.length);
  });

  test('rendering the table of nodes', () => {
    const view = (facts: Facts) => viewCluster({ ...facts, revision: 1 });
    expect(cpuGrowthFactor(view, (seen) => nodeTable(seen, plain))).toBeLessThan(20);
  });
});

/** The canaries of kubelet and kube-proxy crash, so the rollout to all other nodes is held back. */
function withCrashingCanaries(facts: Facts): Facts {
  const [canary = '', ...workers] = workerNodesOf(facts);
  const others = ['cp-1', 'cp-2', 'cp-3', ...workers];
  const withOutdatedSpecs = outdated('kube-proxy', ...others)(outdated('kubelet', ...others)(copyOf(facts)));
  return crashLooping('kube-proxy', canary)(crashLooping('kubelet', canary)(withOutdatedSpecs));
}

/** rivers, kube-proxy and kubelet are missing on every worker node. */
const withoutWorkerComponents = (facts: Facts): Facts =>
  missingContainer(
    'rivers',
    ...workerNodesOf(facts),
  )(
    missingContainer(
      'kube-proxy',
      ...workerNodesOf(facts),
    )(missingContainer('kubelet', ...workerNodesOf(facts))(copyOf(facts))),
  );

describe('5,000 nodes in the worst case', () => {
  const key = { id: 'a', secret: Buffer.alloc(32, 'a') };
  const codec = createPayloadCodec({ current: async () => key, named: async () => key });
  const payloadBytes = async (value: unknown): Promise<number> => {
    const [sealed] = await codec.encode([defaultPayloadConverter.toPayload(value) ?? {}]);
    return sealed?.data?.length ?? 0;
  };
  const maxPayloadBytes = 512_000;

  test.each([
    ['canaries crash', withCrashingCanaries],
    ['a third of the worker nodes is unreachable, and a step failed on another third', withFailingWorkers],
    ['components are missing everywhere', withoutWorkerComponents],
  ])(
    '%s: the plan fits into a Temporal payload, and its blockers and waits fit into a stored record',
    async (_, change) => {
      const facts = change(many);
      const plan = decide(facts);
      expect(await payloadBytes(plan)).toBeLessThan(maxPayloadBytes);
      expect(await payloadBytes(facts.setAside)).toBeLessThan(maxPayloadBytes);
      expect(await payloadBytes(viewCluster({ ...facts, revision: 1 }))).toBeLessThan(maxPayloadBytes);
      expect(await payloadBytes(viewCertificates(facts))).toBeLessThan(maxPayloadBytes);
      const { blockers, waits, pending, notes } = plan;
      expect(JSON.stringify({ blockers, waits, pending, notes }).length).toBeLessThan(maxPayloadBytes / 10);
    },
  );

  test('a declaration with a host key and labels for each node is accepted, and fits into a payload', async () => {
    const labels = Array.from({ length: 4 }, (_, index) => `inventory.example.com/label-${index}: some-value-${index}`);
    const text = fleetYaml(5_000).replaceAll('user: cke', (user, at: number) => {
      const fingerprint = hash('sha256', String(at), 'base64').replace('=', '');
      return `${user}, ssh: {host_key: 'SHA256:${fingerprint}'}, labels: {${labels.join(', ')}}`;
    });
    expect(text.length).toBeGreaterThan(1_500_000);
    expect(parseDeclaration(text).outcome).toBe('accepted');
    expect(await payloadBytes(text)).toBeLessThan(maxPayloadBytes);
  });

  test('there is one blocker per reason, with a count of the nodes and some of their names', () => {
    const { blockers } = decide(withCrashingCanaries(many));
    expect(blockers.map(({ gate, component, node }) => `${gate} ${component} ${node}`).toSorted()).toEqual([
      'crash-loop kube-proxy worker-1',
      'crash-loop kubelet worker-1',
      'rollout kube-proxy cp-1',
      'rollout kubelet cp-1',
    ]);
    expect(blockers.at(-1)?.because).toMatch(/; the same on 4998 others, such as cp-2, cp-3, worker-2$/);
  });
});

test('a step on one node does not read the records of all nodes', async () => {
  const all = vi.fn(async () => few.observation.records);
  const noop = async () => undefined;
  const deps = {
    declarations: { get: async () => ({ declaration: few.declaration, revision: 1 }) },
    credentials: { kubernetes: async () => ({}) },
    fence: { mayAct: noop },
    kubernetes: { updateNodeAttributes: noop },
    store: { records: { all, ofNode: async () => ({}), putOwnedAttributes: noop } },
  };
  const activities = kubernetesActivities(deps as never);
  const mandate = { cluster: 'fleet', revision: 1, epoch: 1, node: 'worker-1' };
  await activities.updateNodeAttributes(mandate);
  await activities.uncordonNode(mandate);
  expect(all).not.toHaveBeenCalled();
});

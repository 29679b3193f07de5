import { describe, expect, test } from 'vitest';
import type { Declaration } from '../declaration/declaration.ts';
import type { Observation } from '../observation.ts';
import type { Facts } from '../reconcile/facts.ts';
import { forecast } from './forecast.ts';
import { converged, declare } from '../reconcile/testing/fleet.ts';

/** Nodes without any container. */
function bareNodes(declaration: Declaration): Facts {
  const node = { state: 'observed', containers: {}, preflight: 'unknown', etcdDirectory: 'unknown' } as const;
  const observation: Observation = {
    at: '2026-01-01T00:00:00Z',
    nodes: Object.fromEntries(declaration.nodes.map(({ name }) => [name, node])),
    etcd: { state: 'unobservable', because: 'nothing listens there' },
    kubernetes: { state: 'unobservable', because: 'nothing listens there' },
    records: { etcd: { state: 'never' }, ownedAttributes: {}, cniConfigurations: {} },
  };
  return { declaration, observation, setAside: [] };
}

const titles = (facts: Facts) => forecast(facts).rounds.flatMap(({ steps }) => steps.map(({ title }) => title));

describe('the forecast', () => {
  test('has no rounds when the cluster is as declared', () => {
    expect(forecast(converged())).toEqual({ rounds: [], ends: 'then the cluster is as declared' });
  });

  test('leads from bare machines to a complete cluster', () => {
    const facts = bareNodes(declare());
    const { ends, rounds } = forecast(facts);
    expect(ends).toBe('then the cluster is as declared');
    const order = [
      'bootstrap etcd',
      'enable etcd authentication',
      'restart the etcd member',
      'run kube-apiserver',
      'run kubelet',
      'update attributes',
    ];
    const stepTitles = titles(facts);
    const positions = order.map((start) => stepTitles.findIndex((title) => title.startsWith(start)));
    expect(positions).not.toContain(-1);
    expect(positions[0]).toBeLessThan(positions[3] ?? 0);
    expect(rounds.length).toBeGreaterThan(4);
  });

  test('covers a whole upgrade: each of the three API servers, and the kubelets', () => {
    const facts = converged();
    const upgraded = { ...facts.declaration, images: { ...facts.declaration.images } };
    for (const name of ['kube-apiserver', 'kubelet'] as const)
      upgraded.images[name] = upgraded.images[name].replace(/\d+$/, '99');
    upgraded.options = { ...upgraded.options, kubelet: { ...upgraded.options.kubelet, in_place_update: true } };
    const result = forecast({ ...facts, declaration: upgraded });
    const allSteps = result.rounds.flatMap(({ steps }) => steps);
    expect(allSteps.filter(({ title }) => title.startsWith('run kube-apiserver'))).toHaveLength(3);
    expect(allSteps.find(({ title }) => title.startsWith('run kubelet'))?.risk).toBe('version-upgrade');
    expect(result.ends).toBe('then the cluster is as declared');
  });

  test('nothing is assumed about a node that can’t be observed', () => {
    const facts = bareNodes(declare());
    facts.observation.nodes['worker-1'] = {
      state: 'unreachable',
      code: 'NodeUnreachable',
      because: 'worker-1 is silent',
    };
    expect(forecast(facts).ends).toBe('then the operation is blocked: worker-1 is silent');
  });

  test('the forecast of a large cluster is cut off after a few rounds, and says so', () => {
    const facts = bareNodes(declare({ workers: 200 }));
    const [worker] = facts.declaration.nodes.slice(-1);
    if (worker === undefined) throw new Error('no worker');
    const unobserved = Array.from({ length: 1_800 }, (_, index) => ({ ...worker, name: `unseen-${index}` }));
    facts.declaration.nodes.push(...unobserved);
    expect(forecast(facts)).toMatchObject({ ends: 'the forecast is limited to 2 rounds; more rounds will follow' });
    expect(forecast(facts).rounds.length).toBeLessThanOrEqual(2);
  });

  test('a forecast does not change its input', () => {
    const facts = bareNodes(declare());
    const before = JSON.stringify(facts);
    forecast(facts);
    expect(JSON.stringify(facts)).toBe(before);
  });
});

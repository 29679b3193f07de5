import { describe, expect, test } from 'vitest';
import type { Declaration } from '../../declaration/declaration.ts';
import type { Pool } from '../../declaration/pools.ts';
import { decide } from '../../reconcile/decide.ts';
import type { Facts } from '../../reconcile/facts.ts';
import { forecast } from '../../forecast/forecast.ts';
import { steps } from '../../reconcile/testing/decided.ts';
import { converged, declare, declareInstead, requireObservedNode } from '../../reconcile/testing/fleet.ts';
import { all, setAsideStep, crashLooping, outdated, starting, stopped } from '../../reconcile/testing/situations.ts';

const noExtras = { extra_args: [], extra_binds: [], extra_env: {} };
const pool = (name: string, kubelet: Partial<Pool['kubelet']> = {}, proxy: Partial<Pool['kube-proxy']> = {}): Pool => ({
  name,
  labels: {},
  taints: [],
  kubelet: { ...noExtras, ...kubelet },
  'kube-proxy': { ...noExtras, ...proxy },
});

/** Three control planes without a pool, worker-1 to worker-3 in the pool `gpu`, and worker-4 and worker-5 in the pool `cpu`. */
function declareWithPools({ pools = [pool('gpu'), pool('cpu')], maxConcurrentUpdates = 5 } = {}): Declaration {
  const declaration = declare({ workers: 5 });
  const poolByNode = new Map([1, 2, 3, 4, 5].map((n) => [`worker-${n}`, n <= 3 ? 'gpu' : 'cpu']));
  const nodes = declaration.nodes.map((node) => {
    const name = poolByNode.get(node.name);
    return name === undefined ? node : { ...node, pool: name };
  });
  const update_strategy = { ...declaration.update_strategy, max_concurrent_updates: maxConcurrentUpdates };
  return { ...declaration, nodes, pools, update_strategy };
}

const verbose = { extra_args: ['--v=4'] };
const allNodes = ['cp-1', 'cp-2', 'cp-3', 'worker-1', 'worker-2', 'worker-3', 'worker-4', 'worker-5'];

describe('a setting of one pool changes', () => {
  test('the kubelets of the pool are updated, a canary first, and no other node is touched', () => {
    const facts = declareInstead(
      converged(declareWithPools()),
      declareWithPools({ pools: [pool('gpu', verbose), pool('cpu')] }),
    );
    expect(steps(facts)).toEqual(['run kubelet on worker-1 (restart)']);
    expect(JSON.stringify(decide(facts).steps)).toContain('--v=4');
    const result = forecast(facts);
    expect(result.ends).toBe('then the cluster is as declared');
    expect(result.rounds.flatMap((round) => round.steps.map(({ title }) => title)).join('\n')).not.toMatch(
      /cp-|worker-4|worker-5/,
    );
  });

  test('kube-proxy is updated on a canary node of the pool first', () => {
    const facts = declareInstead(
      converged(declareWithPools()),
      declareWithPools({ pools: [pool('gpu'), pool('cpu', {}, verbose)] }),
    );
    expect(steps(facts)).toEqual(['run kube-proxy on worker-4 (restart)']);
  });

  test('a node moves into another pool: only this node changes', () => {
    const pools = [pool('gpu', verbose), pool('cpu')];
    const before = declareWithPools({ pools });
    const nodes = before.nodes.map((node) => (node.name === 'worker-5' ? { ...node, pool: 'gpu' } : node));
    expect(steps(declareInstead(converged(before), { ...before, nodes }))).toEqual([
      'run kubelet on worker-5 (restart)',
    ]);
  });
});

test('a node moves into a new pool while its kubelet is stopped: the kubelet starts with the new pool’s settings', () => {
  const before = declareWithPools({ pools: [pool('gpu'), pool('cpu'), pool('static', verbose)] });
  const nodes = before.nodes.map((node) => (node.name === 'worker-5' ? { ...node, pool: 'static' } : node));
  const facts = stopped('kubelet', 'worker-5')(converged(before));
  expect(steps(declareInstead(facts, { ...before, nodes }))).toEqual(['run kubelet on worker-5']);
});

describe('all kubelets are outdated, and the pools have kubelet settings of their own', () => {
  const withDistinctPools = (maxConcurrentUpdates?: number): Declaration =>
    declareWithPools({
      pools: [pool('gpu', verbose), pool('cpu', { extra_env: { A: 'b' } })],
      ...(maxConcurrentUpdates && { maxConcurrentUpdates }),
    });
  const allOutdated = (maxConcurrentUpdates?: number): Facts =>
    outdated('kubelet', ...allNodes)(converged(withDistinctPools(maxConcurrentUpdates)));

  test('each pool has its own canary', () => {
    expect(steps(allOutdated())).toEqual([
      'run kubelet on cp-1 (restart)',
      'run kubelet on worker-1 (restart)',
      'run kubelet on worker-4 (restart)',
    ]);
  });

  test('max_concurrent_updates limits the updates of all pools together', () => {
    expect(steps(allOutdated(2))).toEqual(['run kubelet on cp-1 (restart)', 'run kubelet on worker-1 (restart)']);
  });

  test('a paused node does not use up the limit', () => {
    const facts = outdated('kubelet', 'cp-1', 'worker-1')(converged(withDistinctPools(1)));
    facts.observation.records.leases = { 'cp-1': { holder: 'alice', because: 'a new disk', at: facts.observation.at } };
    expect(steps(facts)).toEqual(['run kubelet on worker-1 (restart)']);
  });

  test('a kubelet that is down in another pool counts against the limit', () => {
    const facts = crashLooping(
      'kubelet',
      'worker-4',
    )(outdated('kubelet', 'worker-2', 'worker-3')(converged(withDistinctPools(2))));
    expect(steps(facts)).toEqual(['run kubelet on worker-2 (restart)']);
  });

  test('a pool needs its own canary even if the update has succeeded outside the pool', () => {
    const facts = outdated('kubelet', 'worker-1', 'worker-2', 'worker-3')(converged(withDistinctPools()));
    expect(steps(facts)).toEqual(['run kubelet on worker-1 (restart)']);
  });

  test('a pool waits while its canary is starting, and the other pools continue', () => {
    const facts = all(
      outdated('kubelet', 'worker-2', 'worker-3', 'worker-4', 'worker-5'),
      starting('kubelet', 'worker-1'),
    )(converged(withDistinctPools()));
    expect(steps(facts)).toEqual(['run kubelet on worker-4 (restart)']);
  });

  test('a pool whose canary failed keeps its old spec, and the other pools continue', () => {
    const facts = all(
      outdated('kubelet', ...allNodes.slice(3)),
      setAsideStep('run-component', 'worker-1', 'kubelet', 'NotHealthy'),
    )(converged(withDistinctPools()));
    expect(steps(facts)).toEqual(['run kubelet on worker-4 (restart)']);
  });

  test('pools with the same kubelet settings share one canary', () => {
    const facts = outdated('kubelet', ...allNodes)(converged(declareWithPools()));
    expect(steps(facts)).toEqual(['run kubelet on cp-1 (restart)']);
  });
});

test('in_place_update is off in one pool: only the running kubelets of that pool keep their old spec', () => {
  const declaration = declareWithPools({ pools: [pool('gpu', { in_place_update: false }), pool('cpu')] });
  const facts = outdated('kubelet', 'worker-1', 'worker-4')(converged(declaration));
  expect(steps(facts)).toEqual(['run kubelet on worker-4 (restart)']);
});

test.each([
  [true, ['drain-node worker-1 (drain)']],
  [false, []],
])(
  'an upgrade drains a node only if its kubelet is updated in place (in_place_update: %s)',
  (in_place_update, expected) => {
    const declaration = declareWithPools({ pools: [pool('gpu', { in_place_update }), pool('cpu')] });
    const update_strategy = { ...declaration.update_strategy, max_concurrent_drains: 1 };
    const images = { ...declaration.images, kubelet: declaration.images.kubelet.replace(/:v.*/, ':v1.34.99') };
    const facts = converged({ ...declaration, images, update_strategy });
    facts.observation.nodes['worker-1'] = requireObservedNode(converged(declaration), 'worker-1');
    expect(steps(facts)).toEqual(expected);
  },
);

import { describe, expect, test } from 'vitest';
import { decide } from '../../reconcile/decide.ts';
import type { Facts } from '../../reconcile/facts.ts';
import { converged, declare, declareInstead, requireObservedNode } from '../../reconcile/testing/fleet.ts';
import { risksOf } from '../../approvals/risk.ts';
import { resized } from '../../reconcile/testing/membership.ts';
import { steps } from '../../reconcile/testing/decided.ts';
import {
  all,
  setAsideStep,
  crashLooping,
  missingContainer,
  patchContainers,
  outdated,
  starting,
  stopped,
  unhealthy,
  unknownHealth,
  unreachable,
  type Change,
} from '../../reconcile/testing/situations.ts';

const allNodes = ['cp-1', 'cp-2', 'cp-3', 'worker-1', 'worker-2', 'worker-3'];
const controlPlanes = allNodes.slice(0, 3);

/** Replaces the flag that makes the node's kubelet outdated with another flag. */
const withFlag =
  (name: string, flag: string): Change =>
  (facts) => {
    const { kubelet } = requireObservedNode(facts, name).containers;
    if (kubelet?.spec !== undefined) kubelet.spec = kubelet.spec.replace('--old=true', flag);
    return facts;
  };

describe('kubelets', () => {
  test.each<[question: string, change: Change, expected: string[]]>([
    [
      'all kubelets are outdated: one canary is updated first',
      outdated('kubelet', ...allNodes),
      ['run kubelet on cp-1 (restart)'],
    ],
    [
      'the canary is healthy with the new spec: the other kubelets follow together',
      outdated('kubelet', ...allNodes.slice(1)),
      ['run kubelet on cp-2 cp-3 worker-1 worker-2 worker-3 (restart)'],
    ],
    [
      'the canary is starting: the other kubelets wait',
      all(outdated('kubelet', ...allNodes.slice(1)), starting('kubelet', 'cp-1')),
      [],
    ],
    [
      'the canary keeps crashing: the other kubelets keep their old spec',
      all(outdated('kubelet', ...allNodes.slice(1)), crashLooping('kubelet', 'cp-1')),
      [],
    ],
    [
      'the canary failed in this operation: the other kubelets keep their old spec',
      all(outdated('kubelet', ...allNodes), setAsideStep('run-component', 'cp-1', 'kubelet', 'NotHealthy')),
      [],
    ],
    [
      'the canary was never tried because its node lacks an image: another node becomes the canary',
      all(outdated('kubelet', ...allNodes), setAsideStep('run-component', 'cp-1', 'kubelet', 'ImageMissing')),
      ['run kubelet on cp-2 (restart)'],
    ],
    [
      'a worker node’s kubelet was already crashing: a healthy node is the canary, and the broken node does not delay the rollout',
      all(outdated('kubelet', ...allNodes), crashLooping('kubelet', 'worker-1')),
      ['run kubelet on cp-1 (restart)'],
    ],
    [
      'the declaration is corrected after a canary has failed: the same node is the canary again',
      all(outdated('kubelet', ...allNodes), crashLooping('kubelet', 'cp-2'), withFlag('cp-2', '--mistake')),
      ['run kubelet on cp-2'],
    ],
    [
      'while a failed canary tries the next spec, stopped kubelets are started with their old spec',
      all(
        outdated('kubelet', ...allNodes),
        crashLooping('kubelet', 'cp-2'),
        withFlag('cp-2', '--mistake'),
        stopped('kubelet', 'worker-1'),
      ),
      ['run kubelet on cp-2', 'start kubelet on worker-1'],
    ],
    [
      'once the new spec is healthy on one node, a crashing kubelet is updated together with the others',
      all(outdated('kubelet', 'worker-1', 'worker-2'), crashLooping('kubelet', 'worker-1')),
      ['run kubelet on worker-1', 'run kubelet on worker-2 (restart)'],
    ],
    ['a removed kubelet is recreated', missingContainer('kubelet', 'worker-2'), ['run kubelet on worker-2']],
    [
      'three killed kubelets are started together',
      stopped('kubelet', 'cp-1', 'worker-1', 'worker-2'),
      ['start kubelet on cp-1 worker-1 worker-2'],
    ],
    [
      'a kubelet container that was created but never started is started',
      (facts) => {
        Object.assign(requireObservedNode(facts, 'cp-2').containers.kubelet ?? {}, { state: 'created' });
        return facts;
      },
      ['start kubelet on cp-2'],
    ],
    [
      'a kubelet container that Docker failed to remove (state dead) is recreated',
      (facts) => {
        Object.assign(requireObservedNode(facts, 'cp-2').containers.kubelet ?? {}, { state: 'dead' });
        return facts;
      },
      ['run kubelet on cp-2'],
    ],
    [
      'an outdated kubelet on an unreachable node is left alone',
      all(outdated('kubelet', 'worker-1'), unreachable('worker-1')),
      [],
    ],
    [
      'a kubelet whose health is unknown is not replaced',
      all(outdated('kubelet', 'worker-1'), unknownHealth('kubelet', 'worker-1')),
      [],
    ],
    [
      'an outdated API server is updated before the kubelets (S-03)',
      all(outdated('kubelet', ...allNodes), outdated('kube-apiserver', 'cp-2')),
      ['endpoints ready cp-1 cp-3 | not ready cp-2'],
    ],
  ])('%s', (_question, change, expected) => {
    expect(steps(change(converged()))).toEqual(expected);
  });

  test('twelve worker nodes: after the canary, only ten kubelets are updated at once', () => {
    const facts = converged(declare({ workers: 12 }));
    const names = Object.keys(facts.observation.nodes).filter((name) => name !== 'cp-1');
    const [line] = steps(outdated('kubelet', ...names)(facts));
    expect(line?.split(' ').slice(3, -1)).toHaveLength(10);
  });

  test('in_place_update is off: running kubelets keep their spec, and the cluster counts as converged', () => {
    const facts = outdated(
      'kubelet',
      ...allNodes,
    )(converged(declare({ options: '  kubelet: {in_place_update: false}' })));
    expect(decide(facts)).toMatchObject({ steps: [], blockers: [], waits: [], phase: 'converged' });
  });

  test('in_place_update is off: a stopped kubelet is recreated with the declared spec', () => {
    const facts = all(
      outdated('kubelet', ...allNodes),
      stopped('kubelet', 'worker-1'),
    )(converged(declare({ options: '  kubelet: {in_place_update: false}' })));
    expect(steps(facts)).toEqual(['run kubelet on worker-1']);
  });
});

describe('controller-managers and schedulers', () => {
  test.each<[question: string, change: Change, expected: string[]]>([
    [
      'both are outdated everywhere: one of each is updated first',
      all(outdated('kube-controller-manager', ...controlPlanes), outdated('kube-scheduler', ...controlPlanes)),
      ['run kube-controller-manager on cp-1 (restart)', 'run kube-scheduler on cp-1 (restart)'],
    ],
    [
      'one scheduler is down: no other scheduler is stopped (A-04)',
      all(outdated('kube-scheduler', 'cp-1', 'cp-2'), starting('kube-scheduler', 'cp-3')),
      [],
    ],
    [
      'an outdated scheduler that is unhealthy is updated first',
      all(outdated('kube-scheduler', ...controlPlanes), unhealthy('kube-scheduler', 'cp-3')),
      ['run kube-scheduler on cp-3'],
    ],
    [
      'a control plane is unreachable: the other control planes are still updated',
      all(outdated('kube-scheduler', 'cp-1'), unreachable('cp-3')),
      ['run kube-scheduler on cp-1 (restart)', 'endpoints ready cp-1 cp-2 | not ready cp-3'],
    ],
  ])('%s', (_question, change, expected) => {
    expect(steps(change(converged())).toSorted()).toEqual(expected.toSorted());
  });

  test('a scheduler refuses a new flag: no other node gets the flag, and the scheduler’s error is shown', () => {
    const facts = all(outdated('kube-scheduler', 'cp-2', 'cp-3'), crashLooping('kube-scheduler', 'cp-1'))(converged());
    expect(steps(facts)).toEqual([]);
    expect(decide(facts).blockers[0]).toMatchObject({
      gate: 'crash-loop',
      code: 'CrashLoop',
      node: 'cp-1',
      component: 'kube-scheduler',
    });
    expect(decide(facts).blockers[0]?.because).toContain('unknown flag');
  });
});

describe('rivers and kube-proxy', () => {
  test('rivers is outdated on two nodes, one of them unreachable: the reachable node is updated', () => {
    const facts = all(outdated('rivers', 'cp-1', 'cp-2'), unreachable('cp-1'))(converged());
    expect(steps(facts)).toContain('run rivers on cp-2 (restart)');
  });

  test('a stopped rivers is started and an outdated rivers is replaced in the same round', () => {
    const facts = all(stopped('rivers', 'worker-1'), outdated('rivers', 'worker-2'))(converged());
    expect(steps(facts)).toEqual(['start rivers on worker-1', 'run rivers on worker-2 (restart)']);
  });

  test('kube-proxy is disabled: it is stopped everywhere', () => {
    const facts = declareInstead(converged(), declare({ options: '  kube-proxy: {disable: true}' }));
    expect(steps(facts)).toEqual([`stop kube-proxy on ${allNodes.join(' ')} (restart)`]);
  });

  test('a container named kube-proxy that this program did not create is not stopped', () => {
    const facts = declareInstead(converged(), declare({ options: '  kube-proxy: {disable: true}' }));
    for (const name of allNodes) delete requireObservedNode(facts, name).containers['kube-proxy']?.spec;
    expect(steps(facts)).toEqual([]);
  });
});

describe('a component that has run for a while and is not healthy', () => {
  test.each([
    ['kube-apiserver', 120, 'waits'],
    ['kube-apiserver', 301, 'blockers'],
    ['etcd', 120, 'waits'],
    ['etcd', 301, 'blockers'],
  ] as const)(
    '%s is unhealthy %i s after its start: the plan waits for up to 300 s, then reports a blocker',
    (component, upSeconds, planField) => {
      const health = { state: 'unhealthy', because: 'its post-start hooks run' } as const;
      const facts = patchContainers(component, ['cp-1'], { upSeconds, health })(converged());
      const { etcd } = facts.observation;
      if (component === 'etcd' && etcd.state === 'observed')
        for (const member of etcd.members) if (member.node === 'cp-1') member.sync = 'unsynced';
      const plan = decide(facts);
      const reported = JSON.stringify(
        planField === 'waits' ? plan.waits.filter(({ until }) => until === 'started') : plan.blockers,
      );
      expect(reported).toContain('cp-1');
      expect(plan.blockers.length > 0).toBe(planField === 'blockers');
    },
  );
  test.each(['kube-apiserver', 'etcd'] as const)(
    '%s has run for an hour and misses a probe: it counts as busy, not broken, and the plan waits',
    (component) => {
      const facts = unknownHealth(component, 'cp-1')(converged());
      const { etcd } = facts.observation;
      if (component === 'etcd' && etcd.state === 'observed')
        for (const member of etcd.members) if (member.node === 'cp-1') member.sync = 'unknown';
      const plan = decide(facts);
      expect(plan.blockers).toEqual([]);
      expect(plan.waits).toContainEqual(expect.objectContaining({ until: 'started' }));
    },
  );
});

describe('the only control plane becomes a worker node, and another node takes its place (A-04)', () => {
  function afterSwap(options = ''): Facts {
    const facts = converged(declare({ controlPlanes: 1, workers: 1, options }));
    const nodes = facts.declaration.nodes.map((node) => ({ ...node, control_plane: !node.control_plane }));
    return unknownHealth('kube-apiserver', 'cp-1')({ ...facts, declaration: { ...facts.declaration, nodes } });
  }
  const stops = (facts: Facts) => steps(facts).filter((step) => /^stop kube-(scheduler|controller-manager)/.test(step));

  test('its scheduler and controller manager keep running while the new control plane has none', () => {
    expect(stops(afterSwap())).toEqual([]);
  });

  test('rivers keeps pointing to the old API server until the new one is healthy', () => {
    expect(steps(afterSwap()).join()).not.toContain('run rivers');
    expect(steps(stopped('rivers', 'cp-1')(afterSwap()))).toContain('start rivers on cp-1');
  });

  test('with on_workers, the old API server keeps its etcd-rivers', () => {
    expect(steps(afterSwap('  etcd-rivers: {on_workers: true}')).join()).not.toContain('run etcd-rivers on cp-1');
  });

  test('adding the new control plane’s etcd member with a different version counts as an upgrade', () => {
    const facts = afterSwap();
    const { declaration } = facts;
    const images = { ...declaration.images, etcd: 'quay.io/coreos/etcd:v3.6.99' };
    const step = { kind: 'add-etcd-member', target: { node: 'worker-1', because: '' }, disruption: 'none' } as const;
    expect(risksOf(step, step.target, { ...facts, declaration: { ...declaration, images } })).toMatchObject([
      { risk: 'version-upgrade' },
    ]);
  });

  test('the old scheduler is stopped once the new one is healthy', () => {
    const facts = afterSwap();
    const scheduler = requireObservedNode(facts, 'cp-1').containers['kube-scheduler'];
    Object.assign(requireObservedNode(facts, 'worker-1').containers, { 'kube-scheduler': scheduler });
    expect(stops(facts)).toEqual(['stop kube-scheduler on cp-1 (restart)']);
  });
});

test('the schedulers of departing control planes keep running while the remaining ones keep crashing (A-04)', () => {
  const planned = steps(crashLooping('kube-scheduler', ...controlPlanes)(resized({ from: 5, to: 3 }))).join();
  expect(planned).not.toContain('stop kube-scheduler');
  expect(steps(resized({ from: 5, to: 3 })).join()).toContain('stop kube-scheduler');
});

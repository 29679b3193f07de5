import { describe, expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { resized, switchedOff } from '../reconcile/testing/membership.ts';
import { summarizeSteps, unhealthy, unreachable, type Change } from '../reconcile/testing/situations.ts';

/**
 * A cluster whose `worker-2` is no longer declared. `pods` are still on the node, and `refused` are the pods whose eviction was refused.
 * The drain began at `since`, and last requested evictions at `at`. With `drained: 'no'`, the drain has not begun.
 */
function departingWorker(
  change: { pods?: string[]; refused?: string[]; since?: string; at?: string; drained?: 'no' } = {},
): Facts {
  const facts = resized({ from: 3, to: 3 });
  const { observation } = facts;
  const { kubernetes, records } = observation;
  const node = facts.declaration.nodes.find(({ name }) => name === 'worker-2');
  const seen = observation.nodes['worker-2'];
  if (kubernetes.state !== 'observed' || node === undefined || seen === undefined)
    throw new Error('incomplete fixture');
  delete observation.nodes['worker-2'];
  observation.departing = { 'worker-2': { node, seen } };
  const { pods = [], refused = [], since = observation.at, at = observation.at } = change;
  kubernetes.podsToEvict = { 'worker-2': pods };
  const because = 'Cannot evict pod as it would violate the pod’s disruption budget';
  if (change.drained !== 'no') {
    records.drains = { 'worker-2': { since, at, refused: refused.map((pod) => ({ pod, because })) } };
    for (const one of kubernetes.nodes) if (one.name === 'worker-2') one.schedulable = 'no';
  }
  const declaration = {
    ...facts.declaration,
    nodes: facts.declaration.nodes.filter(({ name }) => name !== 'worker-2'),
  };
  return { ...facts, declaration };
}

const stepsOnDepartingWorker = (facts: Facts) =>
  summarizeSteps(decide(facts), facts).filter((line) => line.includes('worker-2'));
const notReadyFor =
  (seconds: number): Change =>
  (facts) => {
    const { kubernetes, at } = facts.observation;
    const readySince = new Date(Date.parse(at) - seconds * 1000).toISOString();
    if (kubernetes.state === 'observed')
      for (const node of kubernetes.nodes)
        if (node.name === 'worker-2') Object.assign(node, { ready: 'unknown', readySince });
    return facts;
  };
const nodeObjectDeleted: Change = (facts) => {
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed') kubernetes.nodes = kubernetes.nodes.filter(({ name }) => name !== 'worker-2');
  return facts;
};
const withReadyEndpoint =
  (name: string): Change =>
  (facts) => {
    const { kubernetes, departing } = facts.observation;
    const address = departing?.[name]?.node.address;
    if (kubernetes.state === 'observed' && address !== undefined) kubernetes.apiEndpoints.ready.push(address);
    return facts;
  };
const requiringApproval: Change = (facts) => ({
  ...facts,
  declaration: {
    ...facts.declaration,
    approvals: { ...facts.declaration.approvals, required_for: ['control-plane-removal'] },
  },
});
const pods = ['default/echo-1'];

describe('a node that was removed from the declaration', () => {
  test.each<[question: string, facts: Facts, steps: string[]]>([
    ['is drained first', departingWorker({ drained: 'no', pods }), ['drain-node worker-2 (drain)']],
    ['is left alone just after the eviction of its pods was requested', departingWorker({ pods }), []],
    [
      'is drained again 6 s after an eviction was refused',
      departingWorker({ pods, refused: pods, at: '2025-12-31T23:59:54Z' }),
      ['drain-node worker-2 (drain)'],
    ],
    ['is removed when no pod is left', departingWorker(), ['remove-node worker-2']],
    [
      'is not removed if an eviction is refused and its kubelet has been silent for only 60 s',
      notReadyFor(60)(departingWorker({ pods, refused: pods })),
      [],
    ],
    [
      'is still drained if its kubelet has been silent for only 60 s',
      notReadyFor(60)(departingWorker({ drained: 'no', pods })),
      ['drain-node worker-2 (drain)'],
    ],
    [
      'is removed if its kubelet has been silent for over 300 s, because its pods would never terminate',
      notReadyFor(301)(departingWorker({ pods })),
      ['remove-node worker-2'],
    ],
    [
      'has its Node object deleted if the machine is off and Kubernetes has noticed',
      switchedOff('worker-2')(notReadyFor(60)(departingWorker({ pods }))),
      ['delete-node-object worker-2'],
    ],
    [
      'needs no step if the machine is off and the Node object is gone',
      switchedOff('worker-2')(nodeObjectDeleted(departingWorker({ pods }))),
      [],
    ],
    [
      'is cleaned up when the machine comes back',
      nodeObjectDeleted(departingWorker({ pods })),
      ['remove-node worker-2'],
    ],
  ])('%s', (_question, facts, steps) => {
    expect(stepsOnDepartingWorker(facts)).toEqual(steps);
  });

  test('the plan names the pod that can’t be evicted, and why', () => {
    expect(decide(departingWorker({ pods, refused: pods })).waits).toEqual([
      { on: 'default/echo-1', because: expect.stringContaining('disruption budget') },
    ]);
  });

  test('after ten minutes the drain is reported as a blocker, and the evictions continue', () => {
    const since = '2025-12-31T23:40:00Z';
    const overdue = departingWorker({ pods, refused: pods, since, at: '2025-12-31T23:59:20Z' });
    expect(stepsOnDepartingWorker(overdue)).toEqual(['drain-node worker-2 (drain)']);
    expect(decide(overdue).blockers.map(({ because }) => because)).toEqual([
      expect.stringMatching(/not drained after 1200 s \(the limit is 600 s\): 1 pods? .*default\/echo-1/),
    ]);
  });

  test('a removed machine that stays off only adds a note to the plan, and the cluster converges', () => {
    const plan = decide(switchedOff('worker-2')(nodeObjectDeleted(departingWorker())));
    expect({ blockers: plan.blockers, waits: plan.waits, phase: plan.phase }).toEqual({
      blockers: [],
      waits: [],
      phase: 'converged',
    });
    expect(plan.notes).toEqual([expect.stringContaining("worker-2 has left and can't be reached")]);
  });

  test('nothing is removed while Kubernetes can’t be observed', () => {
    const facts = departingWorker();
    facts.observation.kubernetes = { state: 'unobservable', because: 'no API server answers' };
    expect(stepsOnDepartingWorker(facts)).toEqual([]);
  });
});

describe('the Kubernetes components of a leaving control plane whose etcd member is not removed yet', () => {
  const leaving = () => resized({ from: 5, to: 3, leaves: ['cp-4', 'cp-5'] });
  const stopStepsOnCp4 = (facts: Facts) =>
    summarizeSteps(decide(facts), facts).filter((line) => line.includes('cp-4') && line.startsWith('stop'));

  test('they are removed when no client is routed to the node and the declared API servers are healthy', () => {
    expect(stopStepsOnCp4(leaving())).toEqual([
      expect.stringContaining('kube-apiserver'),
      expect.stringContaining('kube-controller-manager'),
      expect.stringContaining('kube-scheduler'),
    ]);
  });

  test.each<[string, Change]>([
    ['clients are still routed to its API server (A-01)', withReadyEndpoint('cp-4')],
    ['a declared API server is unhealthy', unhealthy('kube-apiserver', 'cp-2')],
    ['a declared control plane is unreachable', unreachable('cp-2')],
    ['the removal of the control plane needs approval', requiringApproval],
  ])('no container is stopped: %s', (_, change) => expect(stopStepsOnCp4(change(leaving()))).toEqual([]));
});

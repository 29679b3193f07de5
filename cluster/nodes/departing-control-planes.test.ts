import { describe, expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { requireObservedNode } from '../reconcile/testing/fleet.ts';
import { resized } from '../reconcile/testing/membership.ts';
import { all, summarizeSteps, type Change } from '../reconcile/testing/situations.ts';

const approved: Change = (facts) => ({
  ...facts,
  approvals: {
    revision: 1,
    fingerprintOf: (subject) => JSON.stringify(subject),
    stateOf: () => ({ state: 'approved' }),
  },
});

/** The node is cordoned and still has a pod to evict. */
const draining =
  (name: string): Change =>
  (facts) => {
    const { kubernetes, records, at } = facts.observation;
    if (kubernetes.state !== 'observed') throw new Error('expected Kubernetes to be observed');
    kubernetes.podsToEvict = { ...kubernetes.podsToEvict, [name]: ['default/web-0'] };
    records.drains = { ...records.drains, [name]: { since: at, at, refused: [] } };
    for (const node of kubernetes.nodes) if (node.name === name) node.schedulable = 'no';
    return facts;
  };

const workerLeaves =
  (name: string): Change =>
  (facts) => {
    const { declaration, observation } = facts;
    const node = declaration.nodes.find((one) => one.name === name)!;
    observation.departing = { ...observation.departing, [name]: { node, seen: requireObservedNode(facts, name) } };
    delete observation.nodes[name];
    return { ...facts, declaration: { ...declaration, nodes: declaration.nodes.filter((one) => one !== node) } };
  };

/** Makes rivers on each departing node list no declared control plane, as if the node had left before those were added. */
const withOldRivers: Change = (facts) => {
  for (const { seen } of Object.values(facts.observation.departing ?? {})) {
    const rivers = seen.state === 'observed' ? seen.containers.rivers : undefined;
    if (rivers?.spec === undefined) throw new Error('expected rivers on a departing node');
    for (const { address } of facts.declaration.nodes) rivers.spec = rivers.spec.replaceAll(address, '10.0.0.11');
  }
  return facts;
};

function removals(facts: Facts, ...changes: Change[]): string[] {
  const changed = all(approved, ...changes)(facts);
  return summarizeSteps(decide(changed), changed).filter((line) => /stop kube-apiserver|remove-etcd-member/.test(line));
}

describe.each([
  ['the only control plane is replaced', () => resized({ from: 2, to: 1, leaves: ['cp-1'] })],
  ['the last of three control planes is replaced', () => resized({ from: 4, to: 3, leaves: ['cp-1'] })],
])('%s', (_, replaced) => {
  const both = ['stop kube-apiserver on cp-1', 'remove-etcd-member cp-1'];

  test('its API server and its etcd member stay while it is drained', () => {
    expect(removals(replaced(), draining('cp-1'), withOldRivers)).toEqual([]);
  });

  test('both stay while a departing worker node is drained', () => {
    expect(removals(replaced(), workerLeaves('worker-2'), draining('worker-2'), withOldRivers)).toEqual([]);
  });

  test('both are removed once nothing is left to drain', () => {
    expect(removals(replaced(), withOldRivers)).toEqual(both);
  });

  test('both are removed during the drain if the node’s rivers lists a declared control plane', () => {
    expect(removals(replaced(), draining('cp-1'))).toEqual(both);
  });
});

test('of two departing etcd members, one is removed during a drain; only the last member has to wait', () => {
  const facts = resized({ from: 5, to: 3, leaves: ['cp-1', 'cp-2'] });
  expect(removals(facts, draining('cp-2'), withOldRivers)).toEqual(['remove-etcd-member cp-2']);
});

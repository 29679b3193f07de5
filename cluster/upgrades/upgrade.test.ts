import { describe, expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { converged } from '../reconcile/testing/fleet.ts';
import { all, outdated, summarizeSteps, unreachable } from '../reconcile/testing/situations.ts';
import { declareVersion, factsForUpgrade, newer, older, rounds, runsVersion } from '../reconcile/testing/upgrades.ts';

test('a declaration restored from a backup names an older version: no API server is downgraded', () => {
  const facts = factsForUpgrade(declareVersion(newer), declareVersion(older));
  expect(summarizeSteps(decide(facts), facts)).toEqual([]);
  expect(decide(facts).blockers).toMatchObject([
    { gate: 'S-04', node: 'cp-1', fix: expect.stringContaining(`declare kubernetes_version: ${newer}`) },
  ]);
  const patch = factsForUpgrade(declareVersion('1.34.5'), declareVersion(newer));
  expect(summarizeSteps(decide(patch), patch), 'an older patch version can read the stored objects').not.toEqual([]);
});

describe('a minor version upgrade of Kubernetes', () => {
  test('API servers are upgraded first, each after leaving the endpoints; kubelets follow, a canary and then two at a time', () => {
    expect(rounds(factsForUpgrade())).toEqual([
      ['endpoints ready cp-2 cp-3 | not ready cp-1'],
      ['run kube-apiserver on cp-1 (restart)'],
      ['endpoints ready cp-1 cp-3 | not ready cp-2'],
      ['run kube-apiserver on cp-2 (restart)'],
      ['endpoints ready cp-1 cp-2 | not ready cp-3'],
      ['run kube-apiserver on cp-3 (restart)'],
      [
        'endpoints ready cp-1 cp-2 cp-3 | not ready',
        'run kube-controller-manager on cp-1 (restart)',
        'run kube-scheduler on cp-1 (restart)',
        'run kubelet on cp-1 (restart)',
        'run kube-proxy on cp-1 (restart)',
      ],
      [
        'run kube-controller-manager on cp-2 (restart)',
        'run kube-scheduler on cp-2 (restart)',
        'run kubelet on cp-2 cp-3 (restart)',
        'run kube-proxy on cp-2 cp-3 (restart)',
      ],
      [
        'run kube-controller-manager on cp-3 (restart)',
        'run kube-scheduler on cp-3 (restart)',
        'run kubelet on worker-1 worker-2 (restart)',
        'run kube-proxy on worker-1 worker-2 (restart)',
      ],
      ['run kubelet on worker-3 (restart)', 'run kube-proxy on worker-3 (restart)'],
    ]);
  });

  test('a control plane can’t be observed: no API server is changed, and a blocker names the node', () => {
    const plan = decide(unreachable('cp-2')(factsForUpgrade()));
    expect(plan.steps.filter(({ kind }) => kind === 'run-component')).toEqual([]);
    expect(plan.blockers.map(({ because }) => because).join('\n')).toContain('cp-2');
  });
});

describe('with max_concurrent_drains', () => {
  const upgradeWithDrains = (drains: number) =>
    factsForUpgrade(declareVersion(older), declareVersion(newer, 'v3.6.16', drains));
  const nodeRounds = (facts: Facts) =>
    rounds(facts)
      .map((round) => round.filter((line) => /kubelet|drain|uncordon/.test(line)))
      .filter((round) => round.length > 0);

  test('each node is drained before its kubelet is upgraded and uncordoned afterwards, starting with one canary', () => {
    expect(nodeRounds(upgradeWithDrains(2))).toEqual([
      ['drain-node cp-1 (drain)'],
      ['run kubelet on cp-1 (restart)'],
      ['drain-node cp-2 cp-3 (drain)', 'uncordon-node cp-1'],
      ['run kubelet on cp-2 cp-3 (restart)'],
      ['drain-node worker-1 worker-2 (drain)', 'uncordon-node cp-2 cp-3'],
      ['run kubelet on worker-1 worker-2 (restart)'],
      ['drain-node worker-3 (drain)', 'uncordon-node worker-1 worker-2'],
      ['run kubelet on worker-3 (restart)'],
      ['uncordon-node worker-3'],
    ]);
  });

  test('a pod that can’t be evicted delays the kubelet upgrade, and the plan names the pod', () => {
    const facts = all(
      outdated('kubelet', 'worker-1'),
      runsVersion('kubelet', 'worker-1', older),
    )(converged(declareVersion(newer, 'v3.6.16', 1)));
    const { kubernetes, records, at: now } = facts.observation;
    if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
    kubernetes.podsToEvict = { 'worker-1': ['default/db-0'] };
    for (const node of kubernetes.nodes) if (node.name === 'worker-1') node.schedulable = 'no';
    const refused = [{ pod: 'default/db-0', because: 'its PodDisruptionBudget' }];
    records.drains = { 'worker-1': { before: 'schedulable', since: now, at: now, refused } };
    const plan = decide(facts);
    expect(plan.steps).toEqual([]);
    expect(plan.waits.map(({ on, because }) => `${on}: ${because}`).join('\n')).toContain(
      'default/db-0: not evicted from worker-1 yet: its PodDisruptionBudget',
    );
  });

  test('a kubelet change that keeps the version drains no node', () => {
    const facts = outdated('kubelet', 'worker-1')(converged(declareVersion(newer, 'v3.6.16', 1)));
    expect(nodeRounds(facts)).toEqual([['run kubelet on worker-1 (restart)']]);
  });

  test('a node that was removed from the declaration and declared again is uncordoned', () => {
    const facts = converged(declareVersion(newer));
    const { kubernetes, records, at: now } = facts.observation;
    if (kubernetes.state === 'observed')
      for (const node of kubernetes.nodes) if (node.name === 'worker-1') node.schedulable = 'no';
    records.drains = { 'worker-1': { before: 'schedulable', since: now, at: now, refused: [] } };
    expect(rounds(facts)).toEqual([['uncordon-node worker-1']]);
  });
});

test('a patch upgrade of etcd restarts one member at a time, the leader last', () => {
  expect(rounds(factsForUpgrade(declareVersion(newer, 'v3.6.15'), declareVersion(newer, 'v3.6.16')))).toEqual([
    ['restart-etcd-member cp-2 (restart)'],
    ['restart-etcd-member cp-3 (restart)'],
    ['restart-etcd-member cp-1 (restart)'],
  ]);
});

test('upgrading Kubernetes and etcd together never restarts an etcd member and an API server in the same round (A-03)', () => {
  const found = rounds(factsForUpgrade(declareVersion(older, 'v3.6.15'), declareVersion(newer, 'v3.6.16')));
  const both = found.filter((round) => /etcd-member/.test(round.join()) && /run kube-apiserver/.test(round.join()));
  expect(both).toEqual([]);
});

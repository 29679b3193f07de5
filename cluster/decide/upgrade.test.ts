import { describe, expect, test } from 'vitest';
import type { Component } from '../components/component.ts';
import { parseDeclaration } from '../declaration/parse.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { toEnrolledNode } from '../declaration/enrolled.ts';
import { decide } from './decide.ts';
import type { Facts } from './facts.ts';
import { predict } from './predict.ts';
import { planReasons } from './testing/decided.ts';
import { converged, declareInstead, requireObservedNode } from './testing/fleet.ts';
import {
  all,
  summarizeSteps,
  missingContainer,
  outdated,
  stopped,
  unhealthy,
  unreachable,
  type Change,
} from './testing/situations.ts';

const [older, newer] = ['1.33.13', '1.34.4'];

/** Declares three control planes and three worker nodes at this version. Two kubelets are updated at a time. */
function declareVersion(version: string, etcd = 'v3.6.16', drains = 0): Declaration {
  const machine = (name: string, octet: number, extraFields = '') =>
    `  - {address: 10.0.0.${octet}, hostname: ${name}, user: cke${extraFields}}`;
  const nodes = [
    ...[1, 2, 3].map((n) => machine(`cp-${n}`, 10 + n, ', control_plane: true')),
    ...[1, 2, 3].map((n) => machine(`worker-${n}`, 20 + n)),
  ];
  const parsed = parseDeclaration(`name: test
kubernetes_version: ${version}
images: {etcd: 'quay.io/coreos/etcd:${etcd}'}
update_strategy: {max_concurrent_updates: 2, max_concurrent_drains: ${drains}}
nodes:
${nodes.join('\n')}
service_subnet: 10.96.0.0/16
pod_subnet: 10.244.0.0/16
`);
  if (parsed.outcome === 'refused') throw new Error(JSON.stringify(parsed.problems));
  return parsed.declaration;
}

const factsForUpgrade = (from = declareVersion(older), to = declareVersion(newer)): Facts =>
  declareInstead(converged(from), to);

/** Makes version upgrades need an approval, which nobody has given. */
const awaitingApproval: Change = ({ declaration, ...facts }) => ({
  ...facts,
  declaration: { ...declaration, approvals: { ...declaration.approvals, required_for: ['version-upgrade'] } },
});

/** Gives a container the image of another Kubernetes version. */
const runsVersion =
  (component: Component, name: string, version: string): Change =>
  (facts) => {
    const { containers } = requireObservedNode(facts, name);
    const container = containers[component];
    if (container?.spec === undefined) throw new Error(`${component} on ${name} has no spec`);
    containers[component] = { ...container, spec: container.spec.replace(/:v1\.\d+\.\d+/, `:v${version}`) };
    return facts;
  };

/** The rounds of an operation in which every step succeeds. */
function rounds(facts: Facts): string[][] {
  const found: string[][] = [];
  let { observation } = facts;
  for (;;) {
    const plan = decide({ ...facts, observation });
    if (plan.steps.length === 0 || found.length > 40) return found;
    found.push(summarizeSteps(plan, facts));
    for (const step of plan.steps) observation = predict(step, { declaration: facts.declaration, observation });
  }
}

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

  test.each<[question: string, change: Change, expected: RegExp]>([
    [
      'a kubelet is missing and would be newer than the API servers',
      missingContainer('kubelet', 'worker-1'),
      /run kubelet/,
    ],
    ['a kubelet runs but is unhealthy', unhealthy('kubelet', 'worker-1'), /run kubelet/],
    ['a scheduler is missing', missingContainer('kube-scheduler', 'cp-2'), /run kube-scheduler/],
  ])(
    '%s: it gets the new version only after all API servers are upgraded (S-02)',
    (_question, change, componentStep) => {
      const found = rounds(change(factsForUpgrade())).map((round) => round.join('\n'));
      const first = found.findIndex((round) => componentStep.test(round));
      const last = found.findLastIndex((round) => round.includes('run kube-apiserver'));
      expect(first).toBeGreaterThan(last);
    },
  );

  test('a missing kubelet is not created while an unreachable control plane may still run an old API server (S-02)', () => {
    const facts = all(
      missingContainer('kubelet', 'worker-1'),
      unreachable('cp-2'),
    )(factsForUpgrade(declareVersion(newer), declareVersion(newer)));
    expect(rounds(facts).flat()).toContain('run kubelet on worker-1');
    const { kubernetes, records } = facts.observation;
    records.nodes = Object.fromEntries(facts.declaration.nodes.map((node) => [node.name, toEnrolledNode(node)]));
    if (kubernetes.state === 'observed') for (const node of kubernetes.nodes) node.kubeletVersion = `v${older}`;
    expect(rounds(facts).flat(), 'other components run the new version, so all API servers were upgraded').toContain(
      'run kubelet on worker-1',
    );
    for (const node of Object.values(facts.observation.nodes))
      if (node.state === 'observed')
        for (const component of ['kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'] as const) {
          const container = node.containers[component];
          if (container?.spec !== undefined) container.spec = container.spec.replaceAll(`:v${newer}`, `:v${older}`);
        }
    expect(rounds(facts).flat()).not.toContain('run kubelet on worker-1');
  });

  test('an unhealthy kubelet that has to wait for the API servers is reported with its fault', () => {
    const facts = all(unhealthy('kubelet', 'worker-1'), unreachable('cp-3'))(factsForUpgrade());
    expect(planReasons(facts)).toContain('kubelet on worker-1 is not healthy (/readyz says 500)');
  });

  test('a stopped kubelet is started with its old spec in the first round', () => {
    expect(rounds(stopped('kubelet', 'worker-1')(factsForUpgrade()))[0]).toContain('start kubelet on worker-1');
  });

  test('a stopped kubelet is not started with an old spec whose version is newer than the API servers (S-02)', () => {
    const facts = all(stopped('kubelet', 'worker-1'), runsVersion('kubelet', 'worker-1', '1.34.1'))(factsForUpgrade());
    const found = rounds(facts).map((round) => round.join());
    expect(found.findIndex((round) => /kubelet on worker-1/.test(round))).toBeGreaterThan(
      found.findLastIndex((round) => round.includes('run kube-apiserver')),
    );
  });

  test('a stopped API server is not started with an old spec whose version is older than the kubelets (S-02)', () => {
    const facts = all(
      stopped('kube-apiserver', 'cp-3'),
      runsVersion('kube-apiserver', 'cp-3', older),
    )(converged(declareVersion(newer)));
    expect(rounds(awaitingApproval(facts)).flat().join()).not.toContain('kube-apiserver');
    expect(planReasons(awaitingApproval(facts))).toContain('its version 1.33 is older than');
  });

  test('an old API server that stays stopped does not delay the start of a stopped kubelet with a newer minor version', () => {
    const facts = all(
      stopped('kube-apiserver', 'cp-3'),
      runsVersion('kube-apiserver', 'cp-3', older),
      stopped('kubelet', 'worker-1'),
    )(factsForUpgrade(declareVersion('1.34.1')));
    expect(rounds(awaitingApproval(facts)).flat()).toContain('start kubelet on worker-1');
  });

  test('all API servers have stopped: they are started with their old version, even if a kubelet is newer', () => {
    const facts = all(
      stopped('kube-apiserver', 'cp-1', 'cp-2', 'cp-3'),
      runsVersion('kubelet', 'worker-1', newer),
    )(factsForUpgrade());
    expect(rounds(awaitingApproval(facts))[0]).toContain('start kube-apiserver on cp-1 cp-2 cp-3');
  });

  test('a kube-proxy of the declared version does not let the API servers skip a minor (S-01)', () => {
    const facts = runsVersion(
      'kube-proxy',
      'worker-1',
      '1.35.0',
    )(factsForUpgrade(declareVersion(older), declareVersion('1.35.0')));
    expect(rounds(facts).flat().join()).not.toContain('run kube-apiserver');
  });

  test('every API server is missing: a kubelet four minors behind does not keep them from being recreated', () => {
    const facts = all(
      missingContainer('kube-apiserver', 'cp-1', 'cp-2', 'cp-3'),
      runsVersion('kubelet', 'worker-1', '1.30.0'),
    )(converged(declareVersion(newer)));
    expect(rounds(facts)[0]).toContain('run kube-apiserver on cp-1 cp-2 cp-3');
  });

  test('the newer API servers are failing: a stopped old one is started', () => {
    const facts = all(
      unhealthy('kube-apiserver', 'cp-1', 'cp-2'),
      stopped('kube-apiserver', 'cp-3'),
      runsVersion('kube-apiserver', 'cp-3', older),
    )(converged(declareVersion(newer)));
    expect(rounds(awaitingApproval(facts))[0]).toContain('start kube-apiserver on cp-3');
  });

  test('a missing API server is not created two minors ahead of the others (S-01)', () => {
    const facts = missingContainer(
      'kube-apiserver',
      'cp-3',
    )(factsForUpgrade(declareVersion(older), declareVersion('1.35.0')));
    expect(rounds(facts).flat().join()).not.toContain('kube-apiserver');
    expect(planReasons(facts)).toContain('declare a version of 1.34 first');
  });

  test('a worker node returns with a kubelet four minors behind: the API servers are still updated, and then the kubelet', () => {
    const facts = all(
      outdated('kube-apiserver', 'cp-1'),
      runsVersion('kubelet', 'worker-1', '1.30.0'),
    )(converged(declareVersion(newer)));
    expect(rounds(facts).flat()).toEqual(
      expect.arrayContaining(['run kube-apiserver on cp-1 (restart)', 'run kubelet on worker-1 (restart)']),
    );
  });

  test('a stopped kubelet that already has the new version is not started until the API servers are upgraded (S-02)', () => {
    const facts = factsForUpgrade();
    const { containers } = requireObservedNode(facts, 'worker-1');
    const { kubelet } = containers;
    if (kubelet?.spec === undefined) throw new Error('the node has no kubelet spec');
    const spec = kubelet.spec.replace(`:v${older}`, `:v${newer}`);
    containers.kubelet = { ...kubelet, state: 'exited', spec };
    expect(rounds(facts)[0]).not.toContain('start kubelet on worker-1');
    expect(rounds(facts).flat()).toContain('start kubelet on worker-1');
  });

  test('an etcd upgrade would skip a minor version: no member is stopped, and the blocker gives the versions (S-05)', () => {
    const current = declareVersion(older);
    const images = { ...current.images, etcd: 'quay.io/coreos/etcd:v3.8.0' };
    const plan = decide(factsForUpgrade(current, { ...current, images }));
    expect(plan.steps).toEqual([]);
    expect(plan.blockers.map(({ because }) => because).join('\n')).toContain('it would be 2 minors behind 3.8');
  });

  test('a control plane can’t be observed: no API server is changed, and a blocker names the node', () => {
    const plan = decide(unreachable('cp-2')(factsForUpgrade()));
    expect(plan.steps.filter(({ kind }) => kind === 'run-component')).toEqual([]);
    expect(plan.blockers.map(({ because }) => because).join('\n')).toContain('cp-2');
  });

  test('the upgrade would skip a minor version: no API server is upgraded, and the blocker gives the versions (S-01)', () => {
    const plan = decide(factsForUpgrade(declareVersion(older), declareVersion('1.35.0')));
    expect(plan.steps).toEqual([]);
    expect(plan.blockers.map(({ because }) => because).join('\n')).toContain(
      'kube-apiserver on cp-1 runs v1.33.13: it would be 2 minors behind 1.35, and at most 1 are allowed',
    );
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

import { describe, expect, test } from 'vitest';
import { toEnrolledNode } from '../declaration/enrolled.ts';
import { decide } from '../reconcile/decide.ts';
import { planReasons } from '../reconcile/testing/decided.ts';
import { converged, requireObservedNode } from '../reconcile/testing/fleet.ts';
import {
  all,
  missingContainer,
  outdated,
  stopped,
  unhealthy,
  unreachable,
  type Change,
} from '../reconcile/testing/situations.ts';
import {
  awaitingApproval,
  declareVersion,
  factsForUpgrade,
  newer,
  older,
  rounds,
  runsVersion,
} from '../reconcile/testing/upgrades.ts';

describe('version skew during an upgrade', () => {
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

  test('the upgrade would skip a minor version: no API server is upgraded, and the blocker gives the versions (S-01)', () => {
    const plan = decide(factsForUpgrade(declareVersion(older), declareVersion('1.35.0')));
    expect(plan.steps).toEqual([]);
    expect(plan.blockers.map(({ because }) => because).join('\n')).toContain(
      'kube-apiserver on cp-1 runs v1.33.13: it would be 2 minors behind 1.35, and at most 1 are allowed',
    );
  });
});

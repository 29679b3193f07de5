import { describe, expect, test } from 'vitest';
import { kmsPluginAuthority } from './certificate.ts';
import {
  rotatables,
  tokenSigner,
  rolledBackRotation,
  type Rotatable,
  type Rotation,
  type RotationStage,
} from './trust.ts';
import type { Component } from '../components/component.ts';
import { componentSpec } from '../components/component-spec.ts';
import { canonicalJson } from '../canonical.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { nodesOf } from '../reconcile/step.ts';
import { decide } from '../reconcile/decide.ts';
import { etcdMembershipOf } from '../etcd/membership/etcd-membership.ts';
import type { Facts } from '../reconcile/facts.ts';
import { rotationStageObstacles } from './rotation.ts';
import { steps } from '../reconcile/testing/decided.ts';
import { vaultKmsEncryption, converged, declare } from '../reconcile/testing/fleet.ts';

const startedRotation: Rotation = {
  stage: 'trust-both',
  from: 'root-1',
  to: 'root-2',
  by: 'alice@bastion',
  startedAt: '2026-01-01T00:00:00Z',
  since: '2026-01-01T00:00:00Z',
  direction: 'forward',
  without: [],
  pods: 'ask',
};

/** A declaration that includes the KMS plugin if the plugin's CA is the one being rotated. */
const declareFor = (authority: Rotatable): Declaration =>
  declare(authority === kmsPluginAuthority ? { encryption: vaultKmsEncryption } : {});

const inStage = (authority: Rotatable, stage: RotationStage): Declaration => ({
  ...declareFor(authority),
  trust: { [authority]: { ...startedRotation, stage } },
});

/** A cluster that has converged to the declaration `current`, and is now given the declaration `wanted`. */
function redeclared(current: Declaration, wanted: Declaration): Facts {
  return { ...converged(current), declaration: wanted };
}

/** The components that `stage` has to change in a cluster that has converged to the declaration `before`. */
function componentsToChange(of: Rotatable, before: Declaration, stage: RotationStage): string[] {
  const declaration = inStage(of, stage);
  const { observation } = redeclared(before, declaration);
  const obstacles = rotationStageObstacles({ declaration, observation, of, rotation: { ...startedRotation, stage } });
  return [...new Set(obstacles.map(({ component = 'no component' }) => component))].sort();
}

const apiServer: Component[] = ['kube-apiserver'];
const kubernetesCaUsers: Component[] = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
  'kubelet',
  'rivers',
];

describe('which components does a stage change?', () => {
  test.each<[Rotatable, Record<'trust-both' | 'reissue' | 'drop-old', Component[]>]>([
    [
      'server',
      { 'trust-both': ['etcd-rivers', ...apiServer], reissue: ['etcd'], 'drop-old': ['etcd-rivers', ...apiServer] },
    ],
    ['etcd-peer', { 'trust-both': ['etcd'], reissue: ['etcd'], 'drop-old': ['etcd'] }],
    ['etcd-client', { 'trust-both': ['etcd'], reissue: ['etcd-rivers', ...apiServer], 'drop-old': ['etcd'] }],
    [
      'kubernetes',
      {
        'trust-both': kubernetesCaUsers,
        reissue: kubernetesCaUsers.filter((one) => one !== 'rivers'),
        'drop-old': kubernetesCaUsers,
      },
    ],
    ['kubernetes-aggregation', { 'trust-both': apiServer, reissue: apiServer, 'drop-old': apiServer }],
    ['kubernetes-webhook', { 'trust-both': [], reissue: [], 'drop-old': [] }],
    [
      tokenSigner,
      { 'trust-both': apiServer, reissue: [...apiServer, 'kube-controller-manager'], 'drop-old': apiServer },
    ],
    // Only Vault trusts this CA, so no component's trust changes: see activities/certificates/kubernetes-trust.ts.
    [kmsPluginAuthority, { 'trust-both': [], reissue: ['vault-kms'], 'drop-old': [] }],
  ])('%s', (of, wanted) => {
    const settled = { ...declareFor(of), trust: { [of]: { stage: 'settled' as const, issuer: 'root-1' } } };
    expect(componentsToChange(of, settled, 'trust-both')).toEqual(wanted['trust-both']);
    expect(componentsToChange(of, inStage(of, 'trust-both'), 'reissue')).toEqual(wanted.reissue);
    expect(componentsToChange(of, inStage(of, 'reissue'), 'drop-old')).toEqual(wanted['drop-old']);
  });

  test('in a CA’s first rotation, trust-both also changes certificate holders, because their specs named no issuer before', () => {
    expect(componentsToChange('server', declare(), 'trust-both')).toEqual(['etcd', 'etcd-rivers', 'kube-apiserver']);
  });

  test.each(rotatables)('%s: nothing changes when the rotation is recorded as finished after its last stage', (of) => {
    const settled = { ...declareFor(of), trust: { [of]: { stage: 'settled' as const, issuer: 'root-2' } } };
    const plan = decide(redeclared(inStage(of, 'drop-old'), settled));
    expect(plan).toMatchObject({ steps: [], waits: [] });
  });
});

describe('ordinary reconcile rounds carry out a stage', () => {
  test('etcd members are restarted one at a time', () => {
    const plan = decide(redeclared(declare(), inStage('etcd-peer', 'trust-both')));
    expect(plan.steps.map(({ kind }) => kind)).toEqual(['restart-etcd-member']);
    expect(plan.steps.flatMap(nodesOf)).toHaveLength(1);
  });

  test('an API server is withdrawn from the endpoints before it is restarted', () => {
    const plan = decide(redeclared(declare(), inStage('kubernetes-aggregation', 'trust-both')));
    expect(plan.steps.map(({ kind }) => kind)).toEqual(['update-api-endpoints']);
  });
});

test.each(rotatables.filter((of) => of !== 'kubernetes-webhook'))(
  'a rollback of %s during reissue also waits for components that look unchanged, because they may hold files of the new issuer',
  (of) => {
    const before = inStage(of, 'trust-both');
    const rolledBack =
      rolledBackRotation({ ...startedRotation, stage: 'reissue' }, startedRotation.since) ?? startedRotation;
    const declaration = { ...declareFor(of), trust: { [of]: rolledBack } };
    const { observation } = redeclared(before, declaration);
    expect(rotationStageObstacles({ declaration, observation, of, rotation: rolledBack })).not.toEqual([]);
  },
);
describe('the CA of the KMS plugin', () => {
  const of = kmsPluginAuthority;
  const reissue: Rotation = { ...startedRotation, stage: 'reissue' };

  test('plugins get new certificates one control plane after the other', () => {
    const facts = redeclared(inStage(of, 'trust-both'), inStage(of, 'reissue'));
    expect(steps(facts)).toEqual(['run vault-kms on cp-1 (restart)']);
  });

  test('the plugin is no longer declared, but API servers still use it: the old CA stays trusted', () => {
    const { observation } = converged(inStage(of, 'trust-both'));
    const withoutKms = { ...declare({ encryption: '{provider: secretbox}' }), trust: { [of]: reissue } };
    const obstacles = rotationStageObstacles({ declaration: withoutKms, observation, of, rotation: reissue });
    expect(obstacles.map(({ node }) => node)).toEqual(['cp-1', 'cp-2', 'cp-3']);
    expect(obstacles[0]?.because).toMatch(/^vault-kms on cp-1: it is no longer declared.*secrets rotate-key$/);
    expect(
      rotationStageObstacles({
        declaration: withoutKms,
        observation: converged(withoutKms).observation,
        of,
        rotation: reissue,
      }),
    ).toEqual([]);
  });
});

describe('what keeps a stage from being complete', () => {
  const of = 'kubernetes';
  const declaration = inStage(of, 'trust-both');
  const convergedObservation = () => converged(declaration).observation;
  const obstacles = (observation: Facts['observation'], rotation = startedRotation) =>
    rotationStageObstacles({ declaration, observation, of, rotation });

  test('nothing, when all components run with the wanted spec', () => {
    expect(obstacles(convergedObservation())).toEqual([]);
  });

  test('a node that can’t be observed, unless an operator has excluded it', () => {
    const observation = convergedObservation();
    observation.nodes['worker-2'] = { state: 'unreachable', code: 'NodeUnreachable', because: 'no route to host' };
    expect(obstacles(observation)).toEqual([
      { node: 'worker-2', because: "worker-2 can't be observed: no route to host" },
    ]);
    expect(obstacles(observation, { ...startedRotation, without: ['worker-2'] })).toEqual([]);
  });

  test('a container that is missing, stopped or unhealthy', () => {
    const observation = convergedObservation();
    const node = observation.nodes['cp-1'];
    if (node?.state !== 'observed') throw new Error('expected cp-1 to be observed');
    const { kubelet, rivers } = node.containers;
    if (kubelet) kubelet.state = 'exited';
    if (rivers) rivers.health = { state: 'unhealthy', because: 'it does not answer' };
    delete node.containers['kube-proxy'];
    expect(obstacles(observation).map(({ because }) => because)).toEqual([
      'rivers on cp-1: it does not answer',
      'kubelet on cp-1: it is exited',
      'kube-proxy on cp-1: it is not there',
    ]);
  });

  test('a container that still has the spec of the previous stage', () => {
    const observation = convergedObservation();
    const [node] = declaration.nodes;
    const seen = node && observation.nodes[node.name];
    if (node === undefined || seen?.state !== 'observed' || seen.containers.rivers === undefined)
      throw new Error('expected cp-1 to be observed');
    seen.containers.rivers.spec = canonicalJson(componentSpec({ declaration: declare(), node, component: 'rivers' }));
    expect(obstacles(observation)).toMatchObject([{ node: 'cp-1', component: 'rivers' }]);
    expect(obstacles(observation)[0]?.because).toContain('issuers none → "root-1,root-2"'.replaceAll('"', ''));
  });

  test('a control plane that is not an etcd member yet', () => {
    const { observation } = converged(inStage('etcd-peer', 'trust-both'));
    const [node] = declaration.nodes;
    const { etcd } = observation.records;
    if (node === undefined || etcd.state === 'never') throw new Error('no etcd');
    delete etcd.memberships[node.name];
    expect(etcdMembershipOf({ declaration, observation, node })).toBeUndefined();
    const facts = { declaration: inStage('etcd-peer', 'trust-both'), observation, of: 'etcd-peer' as const };
    expect(rotationStageObstacles({ ...facts, rotation: startedRotation })).toMatchObject([
      { because: 'etcd on cp-1: it is not a member yet' },
    ]);
  });

  test('a node that is leaving', () => {
    const observation = convergedObservation();
    const [node] = declaration.nodes;
    if (node === undefined) throw new Error('no node');
    const gone = { ...node, name: 'cp-9' };
    observation.departing = {
      'cp-9': { node: gone, seen: { state: 'unreachable', code: 'NodeUnreachable', because: '' } },
    };
    expect(obstacles(observation)).toMatchObject([{ node: 'cp-9' }]);
  });

  test.each([
    ['2026-01-01T00:00:00Z', 1],
    ['2026-01-02T00:59:59Z', 1],
    ['2026-01-02T01:00:00Z', 0],
  ])('unexpired tokens signed by the old key: at %s there are %i reasons to wait', (at, count) => {
    const overlap = inStage(tokenSigner, 'overlap');
    const observation = { ...converged(overlap).observation, at };
    const rotation: Rotation = { ...startedRotation, stage: 'overlap' };
    expect(rotationStageObstacles({ declaration: overlap, observation, of: tokenSigner, rotation })).toHaveLength(
      count,
    );
  });
});

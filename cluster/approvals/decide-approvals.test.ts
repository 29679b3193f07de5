import { describe, expect, test } from 'vitest';
import { subjectText, type ApprovalFacts, type ApprovalState } from './approval.ts';
import { canonicalJson } from '../canonical.ts';
import { componentSpec } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import type { ApprovalReason } from '../declaration/maintenance.ts';
import { parseDeclaration } from '../declaration/parse/parse.ts';
import type { ContainerObservation, Observation, ObservedNode } from '../observation.ts';
import type { Step } from '../reconcile/step.ts';
import { applyApprovalPolicy } from './decide-approvals.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';

function declare(version: string, required: ApprovalReason[], labels = ''): Declaration {
  const node = (index: number, rest: string) =>
    `  - { address: 10.0.0.1${index}, hostname: n-${index}, user: cke${rest} }`;
  const parsing = parseDeclaration(
    [
      'name: prod',
      `kubernetes_version: "${version}"`,
      'service_subnet: 10.96.0.0/16',
      'nodes:',
      ...[1, 2, 3].map((index) => node(index, `, control_plane: true${labels}`)),
      node(4, ''),
      `approvals: { required_for: [${required.join(', ')}] }`,
    ].join('\n'),
  );
  if (parsing.outcome !== 'accepted') throw new Error(JSON.stringify(parsing.problems));
  return parsing.declaration;
}

const newVersion = '1.34.4';
const oldVersion = '1.34.3';

function runningContainer(declaration: Declaration, name: string, component: Component): ContainerObservation {
  const node = declaration.nodes.find((one) => one.name === name);
  if (node === undefined) throw new Error(name);
  const membership = { start: 'settled', directory: 'm-1' } as const;
  const spec = componentSpec({ declaration, node, component, ...(component === 'etcd' && { membership }) });
  const health = { state: 'healthy' } as const;
  const id = `${component}-${name}-0123456789abcdef`;
  return { id, state: 'running', upSeconds: 900, spec: canonicalJson(spec), epoch: 1, certificates: [], health };
}

/** The observation of a healthy cluster that matches the declaration `deployed`. */
function observed(deployed: Declaration): Observation {
  const observedNode = (name: string, components: Component[]): ObservedNode => ({
    state: 'observed',
    preflight: 'passed',
    etcdDirectory: 'intact',
    containers: Object.fromEntries(
      components.map((component) => [component, runningContainer(deployed, name, component)]),
    ),
  });
  const all: Component[] = [
    'rivers',
    'etcd-rivers',
    'etcd',
    'kube-apiserver',
    'kube-controller-manager',
    'kube-scheduler',
  ];
  const controlPlanes = ['n-1', 'n-2', 'n-3'];
  return {
    at: '2026-01-01T00:00:00.000Z',
    nodes: {
      ...Object.fromEntries(controlPlanes.map((name) => [name, observedNode(name, [...all, 'kubelet', 'kube-proxy'])])),
      'n-4': observedNode('n-4', ['rivers', 'kubelet', 'kube-proxy']),
    },
    etcd: {
      state: 'observed',
      clusterId: '1',
      authentication: 'enabled',
      members: controlPlanes.map((node, index) => ({
        id: String(index + 1),
        name: `10.0.0.1${index + 1}`,
        peerUrls: [`https://10.0.0.1${index + 1}:2380`],
        role: 'voter',
        node,
        sync: 'synced',
        leader: index === 0 ? 'leader' : 'follower',
        alarms: [],
      })),
    },
    kubernetes: {
      state: 'observed',
      nodes: deployed.nodes.map(({ name }) => ({
        name,
        ready: 'true',
        readyMessage: '',
        schedulable: 'yes',
        labels: {},
        annotations: {},
        taints: [],
        kubeletVersion: `v${deployed.kubernetes_version}`,
      })),
      apiEndpoints: { ready: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], notReady: [] },
      outdatedObjects: [],
    },
    records: {
      etcd: {
        state: 'done',
        token: 't',
        memberships: Object.fromEntries(controlPlanes.map((name) => [name, { directory: 'm-1', state: 'settled' }])),
      },
      ownedAttributes: {},
      cniConfigurations: {},
    },
  };
}

/** Approval facts in which every request has the given `state`. The fingerprint of a request is its subject in readable text. */
function approvalsInState(state: ApprovalState, revision = 7): ApprovalFacts {
  return { revision, fingerprintOf: subjectText, stateOf: () => state };
}

const facts = (desired: Declaration, approvals?: ApprovalFacts): Facts => ({
  declaration: desired,
  observation: observed(declare(oldVersion, [])),
  setAside: [],
  ...(approvals && { approvals }),
});

const kinds = (steps: Step[]) => steps.map(({ kind }) => kind);

describe('an upgrade that a person has to approve', () => {
  const desired = declare(newVersion, ['version-upgrade'], ', labels: { a: b }');
  const plan = decide(facts(desired, approvalsInState({ state: 'open' })));

  test('needs a single approval for all Kubernetes components, which names the old and the new version', () => {
    expect(plan.pending).toMatchObject([
      {
        kind: 'upgrade',
        target: 'kubernetes',
        from: 'v1.34.3',
        to: 'v1.34.4',
        revision: 7,
        risk: 'version-upgrade',
        nodes: ['n-1'],
      },
    ]);
  });

  test('does not begin before approval: no API server is replaced, or withdrawn from the endpoints', () => {
    expect(kinds(plan.steps)).not.toContain('run-component');
    expect(kinds(plan.steps)).not.toContain('update-api-endpoints');
  });

  test('does not hold up safe steps while it waits', () => {
    expect(kinds(plan.steps)).toContain('update-node-attributes');
  });

  test('also needs approval to recreate a missing API server, if it would run a newer version than the others', () => {
    const withoutApiServer = facts(desired, approvalsInState({ state: 'open' }));
    const seen = withoutApiServer.observation.nodes['n-2'];
    if (seen?.state === 'observed') delete seen.containers['kube-apiserver'];
    const { pending, steps } = decide(withoutApiServer);
    expect(pending?.[0]?.nodes).toContain('n-2');
    expect(kinds(steps)).not.toContain('run-component');
  });

  test('a departing node that is still an etcd voter needs approval as a control-plane removal, not as a worker removal', () => {
    const deployed = declare(newVersion, ['control-plane-removal']);
    const current = { ...facts(deployed), observation: observed(deployed) };
    const nodes = deployed.nodes.filter(({ name }) => name !== 'n-2');
    const drain: Step = {
      kind: 'drain-node',
      before: 'departure',
      targets: [{ node: 'n-2', because: 'it has left' }],
      disruption: 'drain',
    };
    const result = applyApprovalPolicy({ ...current, declaration: { ...deployed, nodes } }, [drain]);
    expect(result).toMatchObject({ steps: [], pending: [{ risk: 'control-plane-removal', nodes: ['n-2'] }] });
  });

  test('needs approval before a new etcd member is added with a newer etcd version', () => {
    const deployed = declare(newVersion, ['version-upgrade']);
    const withoutEtcd = { ...facts(deployed), observation: observed(deployed) };
    const images = { ...deployed.images, etcd: 'quay.io/coreos/etcd:v3.6.17' };
    const target = { node: 'n-2', because: 'it has no member' };
    const seen = withoutEtcd.observation.nodes['n-2'];
    if (seen?.state === 'observed') delete seen.containers.etcd;
    const result = applyApprovalPolicy({ ...withoutEtcd, declaration: { ...deployed, images } }, [
      { kind: 'add-etcd-member', target, disruption: 'none' },
    ]);
    expect(result).toMatchObject({ steps: [], pending: [{ target: 'etcd', to: 'v3.6.17', nodes: ['n-2'] }] });
  });

  test('begins once it is approved: first, an API server is withdrawn from the endpoints', () => {
    const approved = decide(facts(desired, approvalsInState({ state: 'approved' })));
    expect(approved.pending).toBeUndefined();
    expect(kinds(approved.steps)).toContain('update-api-endpoints');
  });

  test('a step names its risk, and the approval that allows it', () => {
    const withdrawn = facts(desired, approvalsInState({ state: 'approved' }));
    const { kubernetes } = withdrawn.observation;
    if (kubernetes.state === 'observed')
      kubernetes.apiEndpoints = { ready: ['10.0.0.12', '10.0.0.13'], notReady: ['10.0.0.11'] };
    const step = decide(withdrawn).steps.find(({ kind }) => kind === 'run-component');
    expect(step).toMatchObject({ component: 'kube-apiserver', risk: 'version-upgrade' });
    expect(step?.approvals).toHaveLength(1);
  });

  test('is not carried out if it is rejected, and the plan says who rejected it and why', () => {
    const rejected = decide(
      facts(desired, approvalsInState({ state: 'rejected', by: 'bob', reason: 'not on Friday' })),
    );
    expect(kinds(rejected.steps)).not.toContain('run-component');
    expect(rejected.blockers.map(({ because }) => because)).toContain(
      'upgrade: kubernetes, v1.34.3 → v1.34.4 was rejected by bob: not on Friday',
    );
  });

  test('one person can’t relax a two-person policy: the old policy applies until the change is approved', () => {
    const relaxed = declare(newVersion, []);
    const policy = { required_for: ['version-upgrade' as const], expire_after_hours: 24, by_another_person: true };
    const planWithPolicyChange = (state: ApprovalState) => {
      const baseFacts = facts(relaxed, approvalsInState({ state: 'open' }));
      const stateOf = (fingerprint: string) =>
        fingerprint.includes('change-approvals') ? state : { state: 'open' as const };
      return decide({ ...baseFacts, approvals: { revision: 2, fingerprintOf: subjectText, stateOf, policy } });
    };
    expect(planWithPolicyChange({ state: 'open' }).pending).toMatchObject([
      { kind: 'change-approvals', from: 'version-upgrade, another person', to: 'not required' },
      { kind: 'upgrade' },
    ]);
    expect(planWithPolicyChange({ state: 'rejected', by: 'bob' }).pending).toMatchObject([{ kind: 'upgrade' }]);
    expect(planWithPolicyChange({ state: 'approved' }).pending).toBeUndefined();
  });

  test('waits when no approval information is available, which is the safe default', () => {
    const unknown = decide(facts(desired));
    expect(unknown.pending).toHaveLength(1);
    expect(kinds(unknown.steps)).not.toContain('run-component');
  });

  test('needs no approval if the policy does not list version-upgrade', () => {
    const ungated = decide(facts(declare(newVersion, []), approvalsInState({ state: 'open' })));
    expect(ungated.pending).toBeUndefined();
    expect(kinds(ungated.steps)).toContain('update-api-endpoints');
  });

  test('changing only the image registry is not an upgrade', () => {
    const mirrored = { ...declare(oldVersion, ['version-upgrade']) };
    mirrored.images = { ...mirrored.images, 'kube-apiserver': 'registry.example.com/kube-apiserver:v1.34.3' };
    const moved = decide(facts(mirrored, approvalsInState({ state: 'open' })));
    expect(moved.pending).toBeUndefined();
    expect(kinds(moved.steps)).toContain('update-api-endpoints');
  });
});

describe('the fingerprint of an approval request', () => {
  const upgrade = (labels: string, revision: number) =>
    decide(facts(declare(newVersion, ['version-upgrade'], labels), approvalsInState({ state: 'open' }, revision)))
      .pending?.[0];

  test('stays the same after an unrelated change', () => {
    expect(upgrade(', labels: { a: b }', 7)?.fingerprint).toBe(upgrade('', 7)?.fingerprint);
  });

  test('differs for another revision', () => {
    expect(upgrade('', 8)?.fingerprint).not.toBe(upgrade('', 7)?.fingerprint);
  });
});

describe('approvals for removing or stopping nodes', () => {
  const desired = declare(oldVersion, ['worker-removal', 'control-plane-removal', 'outage']);
  const because = 'it has left the declaration';
  const unansweredFacts = facts(desired, approvalsInState({ state: 'open' }));
  const targets = [{ node: 'w-9', because }];
  const drain: Step = { kind: 'drain-node', before: 'departure', targets, disruption: 'drain' };
  const remove: Step = { kind: 'remove-node', targets, disruption: 'none' };

  test('draining and removing a node need a single approval', () => {
    const { steps, pending } = applyApprovalPolicy(unansweredFacts, [drain, remove]);
    expect(steps).toEqual([]);
    expect(pending).toMatchObject([{ kind: 'remove-node', target: 'w-9', to: 'gone', risk: 'worker-removal' }]);
  });

  test('each node needs its own approval, and approved nodes proceed without waiting for the rest', () => {
    const approvals: ApprovalFacts = {
      ...approvalsInState({ state: 'open' }),
      stateOf: (fingerprint) => ({ state: fingerprint.includes('w-8') ? 'approved' : 'open' }),
    };
    const both = { ...drain, targets: ['w-8', 'w-9'].map((node) => ({ node, because })) };
    const { steps, pending } = applyApprovalPolicy({ ...unansweredFacts, approvals }, [both]);
    expect(steps).toMatchObject([{ kind: 'drain-node', targets: [{ node: 'w-8' }], risk: 'worker-removal' }]);
    expect(pending).toMatchObject([{ target: 'w-9' }]);
  });

  test('removing an etcd voter counts as a control-plane removal, but removing a learner does not', () => {
    const member: Step = {
      kind: 'remove-etcd-member',
      target: { node: 'n-3', because },
      memberId: '3',
      manner: 'healthy-voter',
      disruption: 'restart',
    };
    expect(applyApprovalPolicy(unansweredFacts, [member]).pending).toMatchObject([
      { target: 'n-3', risk: 'control-plane-removal' },
    ]);
    expect(applyApprovalPolicy(unansweredFacts, [{ ...member, manner: 'learner' }]).pending).toEqual([]);
  });

  test('the approval request for an outage names the container that will be stopped', () => {
    const target = { node: 'n-1', because: 'args changed', containerId: 'a'.repeat(64) };
    const stop: Step = { kind: 'restart-etcd-member', target, disruption: 'outage' };
    expect(applyApprovalPolicy(unansweredFacts, [stop]).pending).toMatchObject([
      { risk: 'outage', from: 'aaaaaaaaaaaa' },
    ]);
    expect(applyApprovalPolicy(unansweredFacts, [{ ...stop, disruption: 'restart' }]).pending).toEqual([]);
  });
});

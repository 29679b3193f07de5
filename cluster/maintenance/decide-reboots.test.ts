import { describe, expect, test } from 'vitest';
import { noApprovalAnswers } from '../approvals/approval.ts';
import type { DrainPurpose, RebootRecord } from '../observation.ts';
import { reasonNotRecorded, reasonWhenNext } from './machine-queue.ts';
import { viewReboots } from './reboot.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { explainQueues } from './queue-reasons.ts';
import { converged, declare, requireDeclaredNode } from '../reconcile/testing/fleet.ts';
import { summarizeSteps } from '../reconcile/testing/situations.ts';

const at = '2026-01-01T00:00:00Z';
const secondsAgo = (seconds: number) => new Date(Date.parse(at) - seconds * 1000).toISOString();
const request: RebootRecord = { by: 'alice', at: secondsAgo(3600) };
const rebootBegunSecondsAgo = (ageSeconds: number): RebootRecord => ({
  ...request,
  begun: { at: secondsAgo(ageSeconds), bootId: 'b-1' },
});

interface Situation {
  reboots: Record<string, RebootRecord>;
  /** By node name: how many seconds ago its drain began. */
  drained?: Record<string, number>;
  /** By node name: the pods that are still to be evicted. */
  pods?: Record<string, string[]>;
  /** Why the nodes are drained. Omit it for a record from an older release, which stored no purpose. */
  purpose?: DrainPurpose;
  /** Nodes that can't be reached. */
  unreachable?: string[];
  /** Overrides for the declaration's `reboot` settings. */
  reboot?: object;
}

function facts({ reboots, drained = {}, purpose, pods = {}, unreachable = [], reboot }: Situation): Facts {
  const base = converged(declare({ controlPlanes: 3, workers: 4 }));
  const { observation } = base;
  const { kubernetes, records } = observation;
  if (kubernetes.state !== 'observed') throw new Error('expected Kubernetes to be observed');
  records.reboots = reboots;
  records.drains = Object.fromEntries(
    Object.entries(drained).map(([name, seconds]) => [
      name,
      {
        ...(purpose && { purpose }),
        since: secondsAgo(seconds),
        at,
        asked: 5,
        refused: (pods[name] ?? []).map((pod) => ({ pod, because: 'budget' })),
      },
    ]),
  );
  kubernetes.podsToEvict = pods;
  for (const node of kubernetes.nodes) if (node.name in drained) node.schedulable = 'no';
  for (const name of unreachable)
    observation.nodes[name] = { state: 'unreachable', code: 'NodeUnreachable', because: `${name} is away` };
  const declaration = reboot ? { ...base.declaration, reboot: { ...limits, ...reboot } } : base.declaration;
  return { ...base, declaration };
}

const limits = {
  reboot_command: [],
  boot_check_command: [],
  max_concurrent_reboots: 1,
  command_timeout_seconds: 0,
  command_retries: 0,
  command_interval: 0,
  eviction_timeout_seconds: 600,
  evict_retries: 0,
  evict_interval: 0,
};

const steps = (situation: Situation) => {
  const clusterFacts = facts(situation);
  return summarizeSteps(decide(clusterFacts), clusterFacts);
};

describe('which node is drained for a reboot next', () => {
  test.each<[question: string, situation: Situation, expected: string[]]>([
    [
      'one node at a time, the oldest request first',
      { reboots: { 'worker-2': request, 'worker-1': { ...request, at: secondsAgo(60) } } },
      ['drain-node worker-2 (drain)'],
    ],
    [
      'as many nodes as max_concurrent_reboots allows',
      {
        reboots: { 'worker-1': request, 'worker-2': request, 'worker-3': request },
        reboot: { max_concurrent_reboots: 2 },
      },
      ['drain-node worker-1 (drain)', 'drain-node worker-2 (drain)'],
    ],
    [
      'worker nodes before control planes',
      { reboots: { 'cp-1': request, 'worker-1': { ...request, at: secondsAgo(60) } } },
      ['drain-node worker-1 (drain)'],
    ],
    [
      'a control plane does not wait for a worker node whose reboot was postponed',
      {
        reboots: {
          'cp-1': request,
          'worker-1': { ...request, postponed: { times: 1, because: 'a', until: secondsAgo(-60) } },
        },
      },
      ['drain-node cp-1 (drain)'],
    ],
    [
      'control planes one by one',
      { reboots: { 'cp-1': request, 'cp-2': request }, reboot: { max_concurrent_reboots: 3 } },
      ['drain-node cp-1 (drain)'],
    ],
    [
      'no other node while a rebooting control plane is not back',
      {
        reboots: { 'cp-1': rebootBegunSecondsAgo(60), 'worker-1': request },
        unreachable: ['cp-1'],
        reboot: { max_concurrent_reboots: 3 },
      },
      [],
    ],
    [
      'no node while too many nodes are unreachable',
      { reboots: { 'worker-1': request }, unreachable: ['worker-4'] },
      [],
    ],
    [
      'a node that never came back from its reboot does not hold up the others',
      { reboots: { 'worker-4': rebootBegunSecondsAgo(901), 'worker-1': request }, unreachable: ['worker-4'] },
      ['drain-node worker-1 (drain)'],
    ],
    [
      'a postponed node waits until the postponement ends',
      { reboots: { 'worker-1': { ...request, postponed: { times: 1, because: 'a', until: secondsAgo(-60) } } } },
      [],
    ],
  ])('%s', (_question, situation, expected) => {
    expect(steps(situation).filter((line) => line.startsWith('drain-node'))).toEqual(expected);
  });
});

test.each<[purpose: DrainPurpose | undefined, expected: string[]]>([
  ['reboot', ['reboot-node worker-1 (restart)']],
  [undefined, ['reboot-node worker-1 (restart)']],
  ['upgrade', ['uncordon-node worker-1']],
])(
  'a drained node with a reboot request is rebooted, unless the drain was for an upgrade (drain purpose: %s)',
  (purpose, expected) => {
    const situation = { reboots: { 'worker-1': request }, drained: { 'worker-1': 60 } };
    expect(steps({ ...situation, ...(purpose && { purpose }) })).toEqual(expected);
  },
);

describe('a reboot does not wait for other steps that can’t run now', () => {
  const withRebootRequests = (...names: string[]) =>
    facts({ reboots: Object.fromEntries(names.map((name) => [name, request])) });
  const nodePause = { holder: 'bob', because: 'a new disk', at };
  const requiringApproval = (base: Facts, risk: 'reboot' | 'repair' | 'version-upgrade'): Facts => ({
    ...base,
    declaration: { ...base.declaration, approvals: { ...base.declaration.approvals, required_for: [risk] } },
  });
  const drainSteps = (clusterFacts: Facts) =>
    summarizeSteps(decide(clusterFacts), clusterFacts).filter((line) => line.startsWith('drain-node'));

  const mislabelled = () => {
    const clusterFacts = withRebootRequests('worker-1');
    requireDeclaredNode(clusterFacts, 'worker-4').labels = { rack: 'a' };
    return clusterFacts;
  };

  test('another step runs before a reboot, unless that step has failed or its node is paused', () => {
    expect(drainSteps(mislabelled())).toEqual([]);
    const because = 'an admission webhook says no';
    const failure = { step: 'update-node-attributes', node: 'worker-4', code: 'KubernetesRefused', because } as const;
    expect(drainSteps({ ...mislabelled(), setAside: [failure] })).toEqual(['drain-node worker-1 (drain)']);
    const paused = mislabelled();
    paused.observation.records.leases = { 'worker-4': nodePause };
    expect(drainSteps(paused)).toEqual(['drain-node worker-1 (drain)']);
  });

  test('an upgrade that awaits approval does not delay a reboot', () => {
    const base = withRebootRequests('worker-1');
    const images = { ...base.declaration.images, rivers: 'example.com/rivers:99' };
    const upgrade = requiringApproval({ ...base, declaration: { ...base.declaration, images } }, 'version-upgrade');
    expect(decide(upgrade).pending).toMatchObject([{ kind: 'upgrade', target: 'rivers' }]);
    expect(drainSteps(upgrade)).toEqual(['drain-node worker-1 (drain)']);
  });

  test('a repair that awaits approval does not delay a reboot', () => {
    const base = requiringApproval(withRebootRequests('worker-1'), 'repair');
    const command = { command_timeout_seconds: 30, command_retries: 0, command_interval: 0 };
    const step = { ...command, repair_command: ['/reset'], need_drain: false, watch_seconds: 0 };
    const checks = { health_check_command: ['/check'], success_command: [], success_command_timeout: 30 };
    const reset = { operation: 'reset', repair_steps: [step], command_timeout_seconds: 30, ...checks };
    const procedure = { machine_types: ['a'], repair_operations: [reset] };
    const repair = { ...limits, max_concurrent_repairs: 1, repair_procedures: [procedure] };
    const repairRequest = {
      address: '10.9.9.9',
      machineType: 'a',
      operation: 'reset',
      source: 'person',
      step: 0,
    } as const;
    base.observation.records.repairs = { '10.9.9.9': { ...request, ...repairRequest, unhealthyAt: secondsAgo(5) } };
    const waiting = { ...base, declaration: { ...base.declaration, repair } };
    expect(decide(waiting).pending).toMatchObject([{ kind: 'repair-machine', askedBy: request.by }]);
    expect(drainSteps(waiting)).toEqual(['drain-node worker-1 (drain)']);
  });

  test('a node that is paused, or whose reboot awaits approval, does not delay the reboot of another node', () => {
    const paused = withRebootRequests('worker-1', 'worker-2');
    paused.observation.records.leases = { 'worker-1': nodePause };
    expect(drainSteps(paused)).toEqual(['drain-node worker-2 (drain)']);
    const needsApproval = requiringApproval(withRebootRequests('worker-1', 'worker-2', 'worker-3'), 'reboot');
    const stateOf = (fingerprint: string) => ({
      state: fingerprint.includes('worker-2') ? ('approved' as const) : ('open' as const),
    });
    const answered = { ...needsApproval, approvals: { ...noApprovalAnswers, stateOf } };
    expect(drainSteps(answered)).toEqual(['drain-node worker-2 (drain)']);
    expect(decide(answered).pending?.map(({ target }) => target)).toEqual(['worker-1', 'worker-3']);
  });
});

describe('the stages of a reboot', () => {
  const pods = { 'worker-1': ['default/db-0'] };
  test.each<[question: string, situation: Situation, expected: string[]]>([
    [
      'a drained node is rebooted',
      { reboots: { 'worker-1': request }, drained: { 'worker-1': 20 } },
      ['reboot-node worker-1 (restart)'],
    ],
    [
      'the reboot is postponed if the drain takes too long',
      { reboots: { 'worker-1': request }, drained: { 'worker-1': 601 }, pods },
      ['postpone-reboot worker-1'],
    ],
    [
      'the reboot is not postponed before the declared eviction retries are used up',
      { reboots: { 'worker-1': request }, drained: { 'worker-1': 601 }, pods, reboot: { evict_retries: 5 } },
      [],
    ],
    [
      'the boot check runs once the kubelet is Ready',
      { reboots: { 'worker-1': rebootBegunSecondsAgo(60) }, drained: { 'worker-1': 90 } },
      ['check-boot worker-1'],
    ],
    ['a rebooted node is uncordoned', { reboots: {}, drained: { 'worker-1': 90 } }, ['uncordon-node worker-1']],
    [
      'a control plane is withdrawn from the API endpoints before it is rebooted',
      { reboots: { 'cp-1': request }, drained: { 'cp-1': 20 } },
      ['endpoints ready cp-2 cp-3 | not ready cp-1'],
    ],
  ])('%s', (_question, situation, expected) => {
    expect(steps(situation)).toEqual(expected);
  });

  test('the report of an abandoned drain gives the drain’s start time', () => {
    const { steps: planned } = decide(facts({ reboots: { 'worker-1': request }, drained: { 'worker-1': 601 }, pods }));
    const because = `drained since ${secondsAgo(601)} without success: 1 pod is left on it: default/db-0 (budget)`;
    expect(planned).toMatchObject([{ kind: 'postpone-reboot', targets: [{ because }] }]);
  });

  test('no node is rebooted while its remaining pods are unknown, or while it accepts pods', () => {
    const drained = { reboots: { 'worker-1': request }, drained: { 'worker-1': 20 } };
    const unobservable = facts(drained);
    unobservable.observation.kubernetes = { state: 'unobservable', because: 'no API server answers' };
    expect(decide(unobservable).steps.filter(({ kind }) => kind === 'reboot-node' || kind === 'drain-node')).toEqual(
      [],
    );
    const uncordoned = facts(drained);
    const { kubernetes } = uncordoned.observation;
    if (kubernetes.state !== 'observed') throw new Error('expected Kubernetes to be observed');
    for (const node of kubernetes.nodes) node.schedulable = 'yes';
    expect(summarizeSteps(decide(uncordoned), uncordoned)).toEqual(['drain-node worker-1 (drain)']);
  });

  test('the plan waits for a rebooting node, and reports it once it is overdue', () => {
    const planAfter = (seconds: number) =>
      decide(
        facts({
          reboots: { 'worker-1': rebootBegunSecondsAgo(seconds) },
          drained: { 'worker-1': 90 },
          unreachable: ['worker-1'],
        }),
      );
    expect(planAfter(60)).toMatchObject({ blockers: [], waits: [{ on: 'worker-1', until: 'started' }] });
    expect(planAfter(960).blockers).toMatchObject([
      { node: 'worker-1', because: 'worker-1 was told to reboot 16 min ago, and is not back' },
    ]);
  });
});

describe('why a reboot is queued', () => {
  const later = { ...request, at: secondsAgo(60) };
  const reasonOfLast = (clusterFacts: Facts, pause?: { by: string; because: string }) =>
    explainQueues(clusterFacts, { reboots: viewReboots(clusterFacts) }, pause).reboots?.at(-1)?.because;

  test.each<[question: string, situation: Situation, expected: RegExp | string]>([
    ['nothing holds it up', { reboots: { 'worker-1': request } }, reasonWhenNext],
    ['the limit', { reboots: { 'worker-1': request, 'worker-2': later } }, /worker-1.*max_concurrent_reboots is 1/],
    [
      'a control plane waits for a worker node',
      { reboots: { 'worker-1': request, 'cp-1': later }, reboot: { max_concurrent_reboots: 3 } },
      /worker-1.*control plane/,
    ],
    [
      'unreachable nodes',
      { reboots: { 'worker-1': request }, unreachable: ['worker-3', 'worker-4'] },
      /worker-3, worker-4.*maximum_unreachable_nodes_for_reboot/,
    ],
  ])('%s', (_question, situation, expected) => {
    expect(reasonOfLast(facts(situation))).toMatch(expected);
  });

  test('other work is named', () => {
    const clusterFacts = facts({ reboots: { 'worker-1': request } });
    const seen = clusterFacts.observation.nodes['worker-2'];
    if (seen?.state === 'observed') delete seen.containers['kube-proxy'];
    expect(reasonOfLast(clusterFacts)).toMatch(/kube-proxy.*worker-2/);
  });

  test('a pause of the whole cluster is named', () => {
    expect(reasonOfLast(facts({ reboots: { 'worker-1': request } }), { by: 'bob', because: 'audit' })).toMatch(
      /bob.*audit/,
    );
  });

  test('the records alone show the nodes ahead, and nothing else', () => {
    const behind = facts({ reboots: { 'worker-1': rebootBegunSecondsAgo(5), 'worker-2': later } });
    expect(viewReboots(behind).at(-1)?.because).toMatch(/worker-1.*max_concurrent_reboots is 1/);
    expect(viewReboots(facts({ reboots: { 'worker-1': request } }))[0]?.because).toBe(reasonNotRecorded);
  });
});

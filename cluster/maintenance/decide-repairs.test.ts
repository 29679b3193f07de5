import { describe, expect, test } from 'vitest';
import type { RebootRecord, RepairRecord } from '../observation.ts';
import { viewRepairs } from './repair.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { explainQueues } from './queue-reasons.ts';
import { converged, declare, requireDeclaredNode } from '../reconcile/testing/fleet.ts';
import { summarizeSteps } from '../reconcile/testing/situations.ts';

const at = '2026-01-01T00:00:00Z';
const secondsAgo = (seconds: number) => new Date(Date.parse(at) - seconds * 1000).toISOString();

const defaultRepairStep = {
  repair_command: ['/power-cycle'],
  command_timeout_seconds: 30,
  command_retries: 0,
  command_interval: 0,
  need_drain: false,
  watch_seconds: 300,
};
const limits = { eviction_timeout_seconds: 600, evict_retries: 0, evict_interval: 0 };
const commands = { health_check_command: ['/is-healthy'], success_command: [], success_command_timeout: 30 };
const operation = (name: string, steps: object[]) => ({
  operation: name,
  repair_steps: steps.map((one) => ({ ...defaultRepairStep, ...one })),
  command_timeout_seconds: 30,
  ...commands,
});
const repairSettings = {
  ...limits,
  max_concurrent_repairs: 1,
  repair_procedures: [
    {
      machine_types: ['type1'],
      repair_operations: [operation('reset', [{}, {}]), operation('drain-and-reset', [{ need_drain: true }])],
    },
  ],
};

type RepairRequest = Partial<RepairRecord>;
const unhealthy = { unhealthyAt: secondsAgo(5) };

interface Situation {
  /** Repair requests, keyed by node name or address. */
  repairs: Record<string, RepairRequest>;
  reboots?: Record<string, RebootRecord>;
  maxConcurrent?: number;
  unreachable?: string[];
  /** Keyed by node name. */
  drainBeganSecondsAgo?: Record<string, number>;
  /** Keyed by node name. */
  podsToEvict?: Record<string, string[]>;
  /** Control planes whose etcd member is not in sync. */
  unsynced?: string[];
  paused?: 'paused';
}

function factsFor(situation: Situation): Facts {
  const {
    repairs,
    reboots = {},
    maxConcurrent = 1,
    unreachable = [],
    drainBeganSecondsAgo = {},
    podsToEvict = {},
    unsynced = [],
    paused,
  } = situation;
  const base = converged(declare({ controlPlanes: 3, workers: 3 }));
  const { observation } = base;
  const { kubernetes, records, etcd } = observation;
  if (kubernetes.state !== 'observed' || etcd.state !== 'observed')
    throw new Error('expected Kubernetes and etcd to be observed');
  const addressOf = (name: string) => base.declaration.nodes.find((node) => node.name === name)?.address ?? name;
  records.reboots = reboots;
  records.repairs = Object.fromEntries(
    Object.entries(repairs).map(([name, request], index) => {
      const address = addressOf(name);
      const defaults = { machineType: 'type1', operation: 'reset', by: 'alice', source: 'person' as const, step: 0 };
      return [address, { ...defaults, address, at: secondsAgo(1000 - index), ...request }];
    }),
  );
  if (paused) records.repairPause = { by: 'bob', because: 'no power', at };
  records.drains = Object.fromEntries(
    Object.entries(drainBeganSecondsAgo).map(([name, seconds]) => [
      name,
      { since: secondsAgo(seconds), at, asked: 5, refused: [] },
    ]),
  );
  kubernetes.podsToEvict = podsToEvict;
  for (const node of kubernetes.nodes) {
    if (node.name in drainBeganSecondsAgo) node.schedulable = 'no';
    if (unreachable.includes(node.name)) Object.assign(node, { ready: 'unknown', readySince: secondsAgo(1000) });
  }
  for (const name of unreachable)
    observation.nodes[name] = { state: 'unreachable', code: 'NodeUnreachable', because: `${name} does not answer` };
  for (const member of etcd.members) if (unsynced.includes(member.node ?? '')) member.sync = 'unsynced';
  return {
    ...base,
    declaration: { ...base.declaration, repair: { ...repairSettings, max_concurrent_repairs: maxConcurrent } },
  };
}

const plannedSteps = (situation: Situation) => {
  const clusterFacts = factsFor(situation);
  return summarizeSteps(decide(clusterFacts), clusterFacts);
};

describe('which machine is repaired next', () => {
  test.each<[question: string, situation: Situation, expected: string[]]>([
    [
      'the machine with the oldest request gets its health check first',
      { repairs: { 'worker-2': {}, 'worker-1': {} } },
      ['check-repair worker-2'],
    ],
    [
      'as many machines as max_concurrent_repairs allows',
      { repairs: { 'worker-1': {}, 'worker-2': {}, 'worker-3': {} }, maxConcurrent: 2 },
      ['check-repair worker-1', 'check-repair worker-2'],
    ],
    ['machines outside the cluster are repaired too', { repairs: { '10.9.9.9': {} } }, ['check-repair 10.9.9.9']],
    [
      'one control plane at a time',
      { repairs: { 'cp-1': {}, 'cp-2': {}, 'worker-1': {} }, maxConcurrent: 3 },
      ['check-repair cp-1', 'check-repair worker-1'],
    ],
    [
      'a control plane is skipped if etcd needs it for quorum, and other machines are repaired meanwhile',
      { repairs: { 'cp-1': {}, 'worker-1': {} }, unsynced: ['cp-2'] },
      ['check-repair worker-1'],
    ],
    [
      'a control plane is repaired if its own etcd member is the one out of sync',
      { repairs: { 'cp-1': {} }, unsynced: ['cp-1'] },
      ['check-repair cp-1'],
    ],
    [
      'a node that is being rebooted is skipped',
      { repairs: { 'worker-1': {} }, reboots: { 'worker-1': { by: 'a', at, begun: { at, bootId: 'b' } } } },
      [],
    ],
    [
      'a node that did not come back from its reboot is repaired',
      {
        repairs: { 'worker-1': {} },
        reboots: { 'worker-1': { by: 'a', at, begun: { at: secondsAgo(901), bootId: 'b' } } },
        unreachable: ['worker-1'],
      },
      ['check-repair worker-1'],
    ],
    ['no machine is repaired while repairs are paused', { repairs: { 'worker-1': {} }, paused: 'paused' }, []],
    [
      'a machine whose repair has ended is skipped',
      { repairs: { 'worker-1': { over: { result: 'failed', at, because: 'a' } } } },
      [],
    ],
  ])('%s', (_question, situation, expected) => {
    expect(plannedSteps(situation).filter((line) => line.startsWith('check-repair'))).toEqual(expected);
  });
});

describe('a machine that is not healthy', () => {
  const needsDrain = { ...unhealthy, operation: 'drain-and-reset' };
  test.each<[question: string, situation: Situation, expected: string[]]>([
    ['gets the next repair command', { repairs: { 'worker-1': unhealthy } }, ['repair-machine worker-1 (restart)']],
    [
      'is checked again first if the last health check is a minute old',
      { repairs: { 'worker-1': { unhealthyAt: secondsAgo(60) } } },
      ['check-repair worker-1'],
    ],
    [
      'is drained if the repair step has need_drain',
      { repairs: { 'worker-1': needsDrain } },
      ['drain-node worker-1 (drain)'],
    ],
    [
      'gets the repair command once it is drained',
      { repairs: { 'worker-1': needsDrain }, drainBeganSecondsAgo: { 'worker-1': 20 } },
      ['repair-machine worker-1 (restart)'],
    ],
    [
      'has its repair postponed if the drain takes too long',
      {
        repairs: { 'worker-1': needsDrain },
        drainBeganSecondsAgo: { 'worker-1': 601 },
        podsToEvict: { 'worker-1': ['default/db-0'] },
      },
      ['postpone-repair worker-1'],
    ],
    [
      'is not drained if it has been down for a long time, because its pods would never terminate',
      { repairs: { 'worker-1': needsDrain }, unreachable: ['worker-1'] },
      ['repair-machine worker-1 (restart)'],
    ],
    [
      'is first withdrawn from the API endpoints if it is a control plane',
      { repairs: { 'cp-1': unhealthy } },
      ['endpoints ready cp-2 cp-3 | not ready cp-1'],
    ],
    [
      'is checked as soon as the repair command has ended',
      { repairs: { 'worker-1': { ...unhealthy, command: { at: secondsAgo(9), endedAt: secondsAgo(2) } } } },
      ['check-repair worker-1'],
    ],
    [
      'stays cordoned during the watch period that follows the repair command',
      {
        repairs: { 'worker-1': { ...unhealthy, command: { at: secondsAgo(90), endedAt: secondsAgo(80) } } },
        drainBeganSecondsAgo: { 'worker-1': 200 },
      },
      [],
    ],
    [
      'is uncordoned if repairs are paused before the command has run',
      { repairs: { 'worker-1': needsDrain }, drainBeganSecondsAgo: { 'worker-1': 20 }, paused: 'paused' },
      ['uncordon-node worker-1'],
    ],
    [
      'is uncordoned when the repair has failed',
      {
        repairs: { 'worker-1': { over: { result: 'failed', at, because: 'a' } } },
        drainBeganSecondsAgo: { 'worker-1': 20 },
      },
      ['uncordon-node worker-1'],
    ],
  ])('%s', (_question, situation, expected) => {
    expect(plannedSteps(situation)).toEqual(expected);
  });

  test('is repaired only after the ordinary reconcile step for its node has failed', () => {
    const clusterFacts = factsFor({ repairs: { 'worker-1': unhealthy } });
    requireDeclaredNode(clusterFacts, 'worker-1').labels = { rack: 'a' };
    expect(summarizeSteps(decide(clusterFacts), clusterFacts)).toEqual(['update-node-attributes worker-1']);
    const because = 'an admission webhook says no';
    const failedStep = {
      step: 'update-node-attributes' as const,
      node: 'worker-1',
      code: 'KubernetesRefused' as const,
      because,
    };
    const failed = { ...clusterFacts, setAside: [failedStep] };
    expect(summarizeSteps(decide(failed), failed)).toEqual(['repair-machine worker-1 (restart)']);
  });

  test('no reboot begins during a repair', () => {
    const reboots = { 'worker-2': { by: 'a', at } };
    const { steps: planned, notes } = decide(factsFor({ repairs: { 'worker-1': unhealthy }, reboots }));
    expect(planned.map(({ kind }) => kind)).toEqual(['repair-machine']);
    expect(notes).toEqual(['1 node is to be rebooted later: worker-1 is being repaired']);
  });

  test('an undeclared repair operation is reported, and delays no other repair', () => {
    const { steps: planned, blockers } = decide(
      factsFor({ repairs: { 'worker-1': { operation: 'x' }, 'worker-2': {} } }),
    );
    expect(planned).toMatchObject([{ kind: 'check-repair', targets: [{ node: 'worker-2' }] }]);
    expect(blockers).toMatchObject([
      {
        node: 'worker-1',
        because:
          'worker-1 can’t be repaired: repair.repair_procedures has no operation x for machines of type type1'.replace(
            '’',
            "'",
          ),
      },
    ]);
  });
});

test('with `repair` in approvals.required_for, approval is requested once, before the first command', () => {
  const base = factsFor({ repairs: { 'worker-1': unhealthy } });
  const { approvals } = base.declaration;
  const needsApproval = {
    ...base,
    declaration: { ...base.declaration, approvals: { ...approvals, required_for: ['repair' as const] } },
  };
  const { steps: planned, pending } = decide(needsApproval);
  expect(planned).toEqual([]);
  expect(pending).toMatchObject([{ because: 'alice wants it repaired: reset' }]);
});

test.each<[question: string, situation: Situation, expected: RegExp]>([
  ['the limit', { repairs: { 'worker-1': unhealthy, 'worker-2': {} } }, /worker-1.*max_concurrent_repairs is 1/],
  ['another control plane', { repairs: { 'cp-1': {}, 'cp-2': {} }, maxConcurrent: 3 }, /cp-1.*one at a time/],
  ['the quorum of etcd', { repairs: { 'cp-1': {} }, unsynced: ['cp-2'] }, /1 of 3 voters/],
])('why a repair is queued: %s', (_question, situation, expected) => {
  const facts = factsFor(situation);
  expect(explainQueues(facts, { repairs: viewRepairs(facts) }).repairs?.at(-1)?.because).toMatch(expected);
});

import type { RepairOperation } from '../declaration/maintenance.ts';
import { isControlPlane, nodeNamed, controlPlanes } from '../declaration/nodes.ts';
import { mayRestartVoter } from '../etcd/restart.ts';
import { mayBeDrained } from '../nodes/departing.ts';
import type { RepairRecord } from '../observation.ts';
import { nothing, placements, type Contribution, type Facts } from '../reconcile/facts.ts';
import { secondsBetween } from '../reconcile/seconds-between.ts';
import { nodesOf, type Step } from '../reconcile/step.ts';
import { kubernetesNode } from '../view.ts';
import { decideDrain } from './decide-drain.ts';
import { machineList, reasonWhenNext, whyNoFreeSlot } from './machine-queue.ts';
import { kubernetesUnobservedReason, whyAwaitOtherControlPlane, whyAwaitEndpointRemoval } from './next-reboots.ts';
import { rebootStage } from './reboot.ts';
import { hasTurn, machineName, repairOperationOf, repairQueue, undeclaredRepairText } from './repair.ts';

/**
 * Seconds between two health checks of a machine, before and after the current repair step's command has begun. A reconcile operation
 * ends when it has had no step to run for 25 s. Both intervals are longer than that, so the operation ends between two checks, and an
 * hour of health checks does not block other work on the cluster.
 */
const checkIntervalSeconds = { beforeCommand: 60, afterCommand: 30 };

type PartialContribution = Partial<Contribution> & { notes?: string[] };

interface WantedRepair {
  /** Name of the node, or address of a machine outside of the cluster. */
  machine: string;
  record: RepairRecord;
  operation: RepairOperation;
}

/**
 * Plans the repairs that people or a machine inventory requested. A repair begins with a health check. While the machine is
 * unhealthy, the `repair_steps` of the requested repair operation run one after the other. The node is drained before each repair step
 * that has `need_drain`. `otherSteps` are the plan's steps that are not for repairs.
 */
export function repairs(facts: Facts, otherSteps: readonly Step[]): Contribution & { notes: string[] } {
  const { declaration, observation } = facts;
  const open = repairQueue(observation.records).filter(({ over }) => over === undefined);
  if (open.length === 0) return { ...nothing, notes: [] };
  const requests = wantedRepairs(facts, open);
  const next = nextRepairs(facts, requests);
  const parts: PartialContribution[] = [
    ...open
      .filter((record) => repairOperationOf(declaration, record) === undefined)
      .map((record) => undeclaredOperationBlocker(facts, record)),
    ...requests.filter(({ record }) => hasTurn(record)).map((one) => continueRepair(facts, one, otherSteps)),
    ...next.map(({ machine, record: { by } }) => ({ steps: [checkStep(machine, `${by} wants it repaired`)] })),
  ];
  const later = requests.filter((one) => !hasTurn(one.record) && !next.includes(one)).map(({ machine }) => machine);
  const note = `to be repaired later: ${machineList(later)}`;
  return {
    ...nothing,
    steps: parts.flatMap(({ steps = [] }) => steps),
    waits: parts.flatMap(({ waits = [] }) => waits),
    blockers: parts.flatMap(({ blockers = [] }) => blockers),
    notes: later.length > 0 ? [note] : [],
  };
}

function wantedRepairs({ declaration }: Facts, open: RepairRecord[]): WantedRepair[] {
  return open.flatMap((record): WantedRepair[] => {
    const operation = repairOperationOf(declaration, record);
    return operation ? [{ machine: machineName(declaration, record.address), record, operation }] : [];
  });
}

/** For each machine whose repair has not begun, the reason. Empty while repairs are paused, which the records show. */
export function whyRepairsAreQueued(facts: Facts): Map<string, string> {
  const { declaration, observation } = facts;
  if (observation.records.repairPause) return new Map();
  const requests = wantedRepairs(
    facts,
    repairQueue(observation.records).filter(({ over }) => over === undefined),
  );
  const next = nextRepairs(facts, requests);
  const ahead = [...requests.filter(({ record }) => hasTurn(record)), ...next].map(({ machine }) => machine);
  const reasonFor = (one: WantedRepair): string => {
    const lease = observation.records.leases?.[one.machine];
    if (lease) return `${one.machine} is paused by ${lease.holder}`;
    if (next.includes(one)) return reasonWhenNext;
    return (
      whyRepairMustWait(facts, one.machine, one.record) ??
      whyNoFreeSlot('repair', ahead, declaration.repair?.max_concurrent_repairs) ??
      `${machineList(ahead.filter((name) => isControlPlane(declaration, name)))} first: control planes are repaired one at a time`
    );
  };
  return new Map(requests.filter(({ record }) => !hasTurn(record)).map((one) => [one.machine, reasonFor(one)]));
}

/**
 * Selects the machines whose repair begins now. At most `max_concurrent_repairs` repairs run at once, and a control plane is not selected
 * if etcd's quorum or the API depends on it. A machine that has to wait does not block the others.
 */
function nextRepairs(facts: Facts, requests: WantedRepair[]): WantedRepair[] {
  const { declaration, observation } = facts;
  if (observation.records.repairPause) return [];
  const active = requests.filter(({ record }) => hasTurn(record)).length;
  const freeSlots = Math.max(0, (declaration.repair?.max_concurrent_repairs ?? 1) - active);
  const eligible = requests.filter(
    ({ machine, record }) =>
      !hasTurn(record) &&
      !(record.postponed && record.postponed.until > observation.at) &&
      whyRepairMustWait(facts, machine, record) === undefined,
  );
  const [firstControlPlane] = eligible.filter(({ machine }) => isControlPlane(declaration, machine));
  return eligible
    .filter((one) => one === firstControlPlane || !isControlPlane(declaration, one.machine))
    .slice(0, freeSlots);
}

/** Why the repair of this machine has to wait now, regardless of its next step. */
function whyRepairMustWait(facts: Facts, machine: string, record: RepairRecord): string | undefined {
  const reboot = rebootStage(facts, machine);
  // A drain for a reboot blocks only a repair that has not begun. A repair in progress continues and can reuse that drain.
  if (reboot === 'rebooting' || (reboot === 'draining' && !hasTurn(record))) return `${machine} is being rebooted`;
  return isControlPlane(facts.declaration, machine) ? whyNotRepairControlPlane(facts, machine) : undefined;
}

/** The next step for a machine whose repair has begun. */
function continueRepair(facts: Facts, repair: WantedRepair, otherSteps: readonly Step[]): PartialContribution {
  const { machine, record, operation } = repair;
  const { at, records } = facts.observation;
  if (isHealthCheckDue(record, at) || operation.repair_steps[record.step] === undefined)
    return { steps: [checkStep(machine, 'it was not healthy')] };
  if (record.command)
    return waitFor(
      machine,
      'command',
      `a repair command began ${secondsBetween(record.command.at, at)} s ago; waiting for ${machine} to become healthy`,
    );
  const { repairPause } = records;
  if (repairPause) return waitFor(machine, 'paused', `${repairPause.by} paused repairs: ${repairPause.because}`);
  const isBusy = otherSteps.some((other) => nodesOf(other).includes(machine));
  const whyNot =
    whyRepairMustWait(facts, machine, record) ?? (isBusy ? `other work on ${machine} comes first` : undefined);
  const pendingDrain = drainFirst(facts, repair, whyNot);
  if (pendingDrain) return pendingDrain;
  if (whyNot !== undefined) return waitFor(machine, 'other-work', whyNot);
  const runs = isControlPlane(facts.declaration, machine) && { runs: 'etcd' as const };
  const target = { node: machine, because: reasonOf(repair), ...runs };
  return { steps: [{ kind: 'repair-machine', targets: [target], disruption: 'restart' }] };
}

const waitFor = (machine: string, kind: string, because: string): PartialContribution => ({
  waits: [{ on: `the repair of ${machine}`, kind: `repair-${kind}`, because }],
});

const reasonOf = ({ record, operation }: WantedRepair): string =>
  `${record.by} wants it repaired: ${operation.operation}, step ${record.step + 1} of ${operation.repair_steps.length}`;

/** Whether the health check has to run again before anything else. */
function isHealthCheckDue({ command, unhealthyAt }: RepairRecord, at: string): boolean {
  if (unhealthyAt === undefined || (command?.endedAt !== undefined && unhealthyAt < command.endedAt)) return true;
  return (
    secondsBetween(unhealthyAt, at) >=
    (command ? checkIntervalSeconds.afterCommand : checkIntervalSeconds.beforeCommand)
  );
}

/** Plans the drain before the next repair command. Returns undefined if the command needs no drain or nothing is left to drain. */
function drainFirst(facts: Facts, repair: WantedRepair, whyNot: string | undefined): PartialContribution | undefined {
  const { declaration, observation } = facts;
  const { machine, record, operation } = repair;
  if (operation.repair_steps[record.step]?.need_drain !== true || nodeNamed(declaration, machine) === undefined)
    return undefined;
  if (observation.kubernetes.state !== 'observed') return waitFor(machine, 'unobserved', kubernetesUnobservedReason);
  const live = kubernetesNode(observation, machine);
  // Skip the drain if the node's machine is unreachable or its kubelet has long been down: the evicted pods would never terminate.
  if (live === undefined || !mayBeDrained(observation, live, observation.nodes[machine])) return undefined;
  const hasDrainBegun = observation.records.drains?.[machine] !== undefined;
  if (whyNot !== undefined && !hasDrainBegun) return waitFor(machine, 'other-work', whyNot);
  const drain = decideDrain(facts, machine, { limits: declaration.repair, whyNot });
  if (drain.next === 'machine') return undefined;
  if (drain.next === 'wait') return waitFor(machine, 'drain', drain.because);
  if (drain.next === 'give up') {
    const targets = [{ node: machine, because: drain.because }];
    return { steps: [{ kind: 'postpone-repair', targets, disruption: 'none' }] };
  }
  const targets = [{ node: machine, because: reasonOf(repair) }];
  return { steps: [{ kind: 'drain-node', before: 'repair', targets, disruption: 'drain' }] };
}

const checkStep = (machine: string, because: string): Step => ({
  kind: 'check-repair',
  targets: [{ node: machine, because }],
  disruption: 'none',
});

function undeclaredOperationBlocker({ declaration }: Facts, record: RepairRecord): PartialContribution {
  const machine = machineName(declaration, record.address);
  const because = `${machine} can't be repaired: ${undeclaredRepairText(record)}`;
  const fix = `add the repair operation to the declaration and apply it, or run: cke-client repair cancel ${machine}`;
  return { blockers: [{ gate: 'repair', code: 'InvalidRequest', node: machine, because, fix }] };
}

/** Why a control plane may not be repaired now: the remaining control planes must form a quorum of etcd and serve the API. */
function whyNotRepairControlPlane(facts: Facts, name: string): string | undefined {
  const { etcd } = facts.observation;
  const others = controlPlanes(facts.declaration).filter((node) => node.name !== name);
  if (others.length === 0) return undefined;
  if (etcd.state !== 'observed') return `etcd can't be observed`;
  const member = etcd.members.find(({ node }) => node === name);
  const verdict = member && mayRestartVoter({ etcd, memberId: member.id });
  if (verdict && verdict.kind !== 'allowed') return verdict.because;
  const hasOtherApiServer = placements(facts, 'kube-apiserver', others).some((one) => one.condition === 'healthy');
  const noApiServerReason = hasOtherApiServer ? undefined : 'no other API server serves';
  return whyAwaitOtherControlPlane(facts, name) ?? noApiServerReason ?? whyAwaitEndpointRemoval(facts, name);
}

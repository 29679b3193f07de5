import { applyApprovalPolicy, lacksApproval } from '../approvals/decide-approvals.ts';
import { conditionOf } from '../components/rollout/placement.ts';
import { isControlPlane, nodeNamed } from '../declaration/nodes.ts';
import { nothing, usableNode, type Contribution, type Facts } from '../reconcile/facts.ts';
import { withoutStepsOnPausedNodes } from '../reconcile/leases.ts';
import { secondsBetween } from '../reconcile/seconds-between.ts';
import { withoutSetAside } from '../reconcile/set-aside.ts';
import { nodesOf, type Step } from '../reconcile/step.ts';
import { kubernetesNode } from '../view.ts';
import { decideDrain } from './decide-drain.ts';
import { reasonWhenNext } from './machine-queue.ts';
import {
  nextReboots,
  kubernetesUnobservedReason,
  whyNotRebootControlPlane,
  whyNoRebootMayBegin,
} from './next-reboots.ts';
import type { WantedReboot } from './next-reboots.ts';
import { rebootQueue, rebootStage } from './reboot.ts';
import { isOutForRepair } from './repair.ts';

/** Seconds between two checks of whether a rebooted machine is back. `absent` applies once the reboot has exceeded its timeout. */
const checkIntervalSeconds = { rebooting: 5, absent: 60 };

type PartialContribution = Partial<Contribution> & { notes?: string[] };

/**
 * Plans the reboots that people requested: each node is drained, rebooted, and uncordoned once its kubelet is Ready again. `otherSteps` are
 * the steps of all other rules; no reboot begins while one of those steps can run.
 */
export function reboots(facts: Facts, otherSteps: Step[]): Contribution & { notes: string[] } {
  const requests = wantedReboots(facts);
  if (requests.length === 0) return { ...nothing, notes: [] };
  const { blockedReason, undrainable, eligible, next } = selectReboots(facts, requests, otherSteps);
  const parts = requests.map((one): PartialContribution => {
    const { name, record, stage } = one;
    // A node under repair is drained for the repair, and rebooted after it.
    if (stage === 'draining' && isOutForRepair(facts, name)) return {};
    if (stage === 'draining') return continueRebootDrain(facts, one, blockedReason);
    if (stage === 'rebooting' || stage === 'absent') return awaitRebootedNode(facts, { ...one, stage });
    if (stage === 'postponed') return { notes: [`the reboot of ${name} is postponed: ${record.postponed?.because}`] };
    return next.names.includes(name) || undrainable.has(name) ? { steps: [firstDrainStep(one)] } : {};
  });
  const laterCount = eligible.filter(({ name, stage }) => stage === 'queued' && !next.names.includes(name)).length;
  const note = `${laterCount === 1 ? '1 node is' : `${laterCount} nodes are`} to be rebooted later: ${next.because}`;
  return {
    ...nothing,
    steps: parts.flatMap(({ steps = [] }) => steps),
    waits: parts.flatMap(({ waits = [] }) => waits),
    blockers: parts.flatMap(({ blockers = [] }) => blockers),
    notes: [...parts.flatMap(({ notes = [] }) => notes), ...(laterCount > 0 ? [note] : [])],
  };
}

function wantedReboots(facts: Facts): WantedReboot[] {
  return rebootQueue(facts.observation.records).flatMap((name): WantedReboot[] => {
    const record = facts.observation.records.reboots?.[name];
    const stage = rebootStage(facts, name);
    return record && stage && nodeNamed(facts.declaration, name) ? [{ name, record, stage }] : [];
  });
}

function selectReboots(facts: Facts, requests: WantedReboot[], otherSteps: Step[]) {
  const blockedReason = whyNoRebootMayBegin(facts, runnableSteps(facts, otherSteps));
  // A queued node can't be drained if it is paused, if its drain has failed in this operation, or if an approval is missing. The nodes
  // behind it in the queue are rebooted first. An undrainable node still gets a drain step, so that decide() requests any missing approval.
  // decide() then drops the step.
  const undrainable = new Set(blockedReason === undefined ? undrainableNodes(facts, requests) : []);
  const eligible = requests.filter(({ name }) => !undrainable.has(name));
  const next = blockedReason === undefined ? nextReboots(facts, eligible) : { names: [], because: blockedReason };
  return { blockedReason, undrainable, eligible, next };
}

/** For each queued node, why its reboot has not begun. `otherSteps` are as for `reboots`. */
export function whyRebootsAreQueued(facts: Facts, otherSteps: Step[]): Map<string, string> {
  const { leases, drains, rebootPause } = facts.observation.records;
  if (rebootPause) return new Map();
  const requests = wantedReboots(facts);
  const { undrainable, next } = selectReboots(facts, requests, otherSteps);
  const reasonOf = (one: WantedReboot): string => {
    const { name } = one;
    const [lease, drain] = [leases?.[name], drains?.[name]];
    if (lease) return `${name} is paused by ${lease.holder}`;
    if (drain) return `${name} is drained for other work: ${drain.purpose}`;
    if (!undrainable.has(name)) return next.names.includes(name) ? reasonWhenNext : next.because;
    if (lacksApproval(facts, firstDrainStep(one)))
      return 'its drain is not approved; cke-client status shows the request';
    return whyNotRebootControlPlane(facts, name) ?? `${name} can't be drained now`;
  };
  return new Map(requests.filter(({ stage }) => stage === 'queued').map((one) => [one.name, reasonOf(one)]));
}

/** Steps that can be done now: they have not failed in this operation, their node is not paused, and no approval is missing. */
const runnableSteps = (facts: Facts, steps: Step[]): Step[] =>
  applyApprovalPolicy(facts, withoutStepsOnPausedNodes(facts, withoutSetAside(facts, steps)).steps).steps;

/** Queued nodes whose drain can't begin now. */
function undrainableNodes(facts: Facts, requests: WantedReboot[]): string[] {
  const queued = requests.filter(({ stage }) => stage === 'queued');
  const drainable = new Set(runnableSteps(facts, queued.map(firstDrainStep)).flatMap(nodesOf));
  return queued.map(({ name }) => name).filter((name) => !drainable.has(name));
}

const firstDrainStep = ({ name, record }: WantedReboot): Step => drainStep(name, `${record.by} wants it rebooted`);

const drainStep = (node: string, because: string): Step => ({
  kind: 'drain-node',
  before: 'reboot',
  targets: [{ node, because }],
  disruption: 'drain',
});

function continueRebootDrain(
  facts: Facts,
  { name, record }: WantedReboot,
  blockedReason: string | undefined,
): PartialContribution {
  const { declaration, observation } = facts;
  if (observation.kubernetes.state !== 'observed')
    return { waits: [{ on: `the reboot of ${name}`, kind: 'reboot-unobserved', because: kubernetesUnobservedReason }] };
  const runsEtcd = isControlPlane(declaration, name);
  const whyNot = blockedReason ?? (runsEtcd ? whyNotRebootControlPlane(facts, name) : undefined);
  const drain = decideDrain(facts, name, { limits: declaration.reboot, whyNot });
  if (drain.next === 'machine') {
    const target = {
      node: name,
      because: `${record.by} wants it rebooted`,
      ...(runsEtcd && { runs: 'etcd' as const }),
    };
    return { steps: [{ kind: 'reboot-node', targets: [target], disruption: 'restart' }] };
  }
  const { because } = drain;
  if (drain.next === 'wait') return { waits: [{ on: `the reboot of ${name}`, kind: 'reboot-drain', because }] };
  if (drain.next === 'evict') return { steps: [drainStep(name, because)] };
  return { steps: [{ kind: 'postpone-reboot', targets: [{ node: name, because }], disruption: 'none' }] };
}

function awaitRebootedNode(facts: Facts, one: WantedReboot & { stage: 'rebooting' | 'absent' }): PartialContribution {
  const { name, record, stage } = one;
  const { at } = facts.observation;
  const since = record.begun?.at ?? at;
  const kubelet = conditionOf(usableNode(facts, name)?.containers.kubelet);
  const isReady = kubelet === 'healthy' && kubernetesNode(facts.observation, name)?.ready === 'true';
  if (isReady && secondsBetween(record.begun?.askedAt ?? since, at) >= checkIntervalSeconds[stage])
    return {
      steps: [{ kind: 'check-boot', targets: [{ node: name, because: 'its kubelet is Ready' }], disruption: 'none' }],
    };
  const seconds = secondsBetween(since, at);
  if (stage === 'rebooting')
    return {
      waits: [{ on: name, kind: 'rebooting', because: `it was told to reboot ${seconds} s ago`, until: 'started' }],
    };
  const because = `${name} was told to reboot ${Math.round(seconds / 60)} min ago, and ${isReady ? 'has not rebooted' : 'is not back'}`;
  const fix = `check the machine's console; to stop waiting for the machine: cke-client reboot cancel ${name}`;
  return {
    blockers: [
      { gate: 'reboot', code: 'NotHealthy', kind: isReady ? 'not-rebooted' : 'not-back', node: name, because, fix },
    ],
  };
}

import type { EvictionLimits } from '../declaration/maintenance.ts';
import { endpoint, ports } from '../components/endpoint.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import { podsLeft } from '../maintenance/drain.ts';
import { kubernetesNode } from '../view.ts';
import { whyNotObserved } from '../observation.ts';
import type { DepartingNode, DrainRecord, KubernetesNode, Observation } from '../observation.ts';
import type { Step } from '../reconcile/step.ts';
import type { Target } from '../reconcile/step-base.ts';
import {
  nothing,
  type Contribution,
  type Facts,
  type FoundBlocker,
  type FoundWait,
  type Reason,
} from '../reconcile/facts.ts';
import { secondsBetween } from '../reconcile/seconds-between.ts';
import { whyNotWithdrawn } from '../components/rollout/withdrawal.ts';

/** Seconds between two attempts to evict the remaining pods. */
const evictionPauseSeconds = 5;

/** Seconds between two eviction attempts once the drain has exceeded its time limit. An overdue drain is reported, but continues. */
const overdueEvictionPauseSeconds = 30;

/** Seconds that a drain may take, as set in the declaration's `reboot` or `repair` section. */
export function drainTimeoutSeconds(limits: EvictionLimits | undefined): number {
  return limits?.eviction_timeout_seconds ?? 600;
}

/** Seconds after which Kubernetes itself evicts the pods of a node that is not Ready (the default tolerations of every pod). */
const notReadyTolerationSeconds = 300;

/** Whether a node was set up for this cluster and has since been removed from the declaration. */
export function isDeparted({ observation }: Pick<Facts, 'observation'>, node: string): boolean {
  return observation.departing?.[node] !== undefined;
}

/**
 * Removes nodes that have left the declaration: drains them (respecting PodDisruptionBudgets), removes everything that this program
 * installed, and deletes their records. For an unreachable node, only the Node object is deleted. Its machine is cleaned up when it
 * becomes reachable again; other work does not wait for that.
 */
export function departures(facts: Facts): Contribution & { notes: string[] } {
  const stages = Object.entries(facts.observation.departing ?? {}).map(([name, one]) =>
    nextDepartureStage(facts, name, one),
  );
  const actions = stages.filter(isDepartureAction);
  const targets = (kind: DepartureAction['kind']): Target[] =>
    actions.filter((act) => act.kind === kind).map(({ target }) => target);
  const steps: Step[] = (['drain-node', 'remove-node', 'delete-node-object'] as const).flatMap((kind): Step[] => {
    const stepTargets = targets(kind);
    if (stepTargets.length === 0) return [];
    if (kind === 'drain-node') return [{ kind, before: 'departure', targets: stepTargets, disruption: 'drain' }];
    return [{ kind, targets: stepTargets, disruption: 'none' }];
  });
  return {
    ...nothing,
    steps,
    waits: stages.flatMap((stage) => (stage.kind === 'wait' ? stage.waits : [])),
    blockers: stages.flatMap((stage) => stage.blockers ?? []),
    held: stages.flatMap((stage) => (stage.kind === 'held' ? stage.held : [])),
    notes: stages.flatMap((stage) => (stage.kind === 'note' ? stage.note : [])),
  };
}

/** The note on a node that has left the declaration and can't be cleaned up yet; undefined for any other node. */
export function noteOnDeparted(facts: Facts, name: string): string | undefined {
  const departing = facts.observation.departing?.[name];
  const stage = departing && nextDepartureStage(facts, name, departing);
  return stage?.kind === 'note' ? stage.note : undefined;
}

export interface DepartureAction {
  kind: 'drain-node' | 'remove-node' | 'delete-node-object';
  target: Target;
}

export type DepartureStage = { blockers?: FoundBlocker[] } & (
  | DepartureAction
  | { kind: 'wait'; waits: FoundWait[] }
  | { kind: 'held'; held: Contribution['held'] }
  | { kind: 'note'; note: string }
);

const isDepartureAction = (stage: DepartureStage): stage is DepartureAction & { blockers?: FoundBlocker[] } =>
  'target' in stage;

function nextDepartureStage(facts: Facts, name: string, { seen }: DepartingNode): DepartureStage {
  const { observation } = facts;
  if (observation.kubernetes.state !== 'observed')
    return heldStage(name, { kind: 'kubernetes-unobserved', because: `Kubernetes can't be observed` });
  const drainStage = drainStageOfDeparting(facts, name, seen);
  if (drainStage) return drainStage;
  const because = 'it has left the declaration';
  if (seen.state === 'observed') {
    const whyNot = whyNotWithdrawn(facts, name) ?? whyEtcdBlocksRemoval(observation, name);
    return whyNot === undefined ? { kind: 'remove-node', target: { node: name, because } } : heldStage(name, whyNot);
  }
  if (kubernetesNode(observation, name))
    return { kind: 'delete-node-object', target: { node: name, because: `${because}, and can't be reached` } };
  return {
    kind: 'note',
    note: `${name} has left and can't be reached (${whyNotObserved(seen)}): its containers and files will be removed once it is reachable`,
  };
}

/** The next stage of a departing node's drain. Undefined if the drain is done, or can't succeed. */
function drainStageOfDeparting(facts: Facts, name: string, seen: DepartingNode['seen']): DepartureStage | undefined {
  const nodeObject = kubernetesNode(facts.observation, name);
  return nodeObject && mayBeDrained(facts.observation, nodeObject, seen) ? nextDrainStage(facts, name) : undefined;
}

/**
 * Why the API servers and the last etcd member of the former control planes must not be removed yet. The rivers proxy is not updated on a
 * departing node. So when all control planes are replaced, that node's kubelet reaches only the former API servers, and needs one of them
 * to finish the drain.
 */
export function whyDrainNeedsFormerControlPlane(facts: Facts): Reason | undefined {
  const declaredServers = controlPlanes(facts.declaration).map(({ address }) => endpoint(address, ports.apiServer));
  for (const [name, { seen }] of Object.entries(facts.observation.departing ?? {})) {
    const riversSpec = seen.state === 'observed' ? seen.containers.rivers?.spec : undefined;
    if (riversSpec === undefined || declaredServers.some((server) => riversSpec.includes(` ${server}`))) continue;
    if (drainStageOfDeparting(facts, name, seen))
      return {
        kind: 'not-drained',
        because: `waiting for ${name} to be drained: its kubelet reaches only the former control planes`,
        nodes: [name],
      };
  }
  return undefined;
}

/**
 * Whether a drain can succeed, which needs a kubelet that terminates the evicted pods. True if the node is Ready. Also true if its machine
 * is reachable and the node has been NotReady for at most five minutes, because the kubelet may still come back.
 */
export function mayBeDrained(
  { at }: Observation,
  nodeObject: KubernetesNode,
  seen: DepartingNode['seen'] | undefined,
): boolean {
  if (nodeObject.ready === 'true') return true;
  if (seen?.state !== 'observed') return false;
  return nodeObject.readySince !== undefined && secondsBetween(nodeObject.readySince, at) <= notReadyTolerationSeconds;
}

/**
 * W-08: nothing is removed from a node until its etcd member has left the member list and the member's data directory has been moved to
 * the trash.
 */
function whyEtcdBlocksRemoval({ records }: Observation, name: string): Reason | undefined {
  const membership = records.etcd.state === 'never' ? undefined : records.etcd.memberships[name];
  return (
    membership && {
      kind: 'etcd-member',
      because: `waiting for its etcd member ${membership.memberId ?? ''} to be removed`,
    }
  );
}

/** The next step of a drain; undefined when the node is cordoned and has no pods left to evict. */
export function nextDrainStage(
  facts: Facts,
  name: string,
  limits: EvictionLimits | undefined = facts.declaration.reboot,
): DepartureStage | undefined {
  const { kubernetes, records, at } = facts.observation;
  const pods = kubernetes.state === 'observed' ? (kubernetes.podsToEvict?.[name] ?? []) : [];
  const record = records.drains?.[name];
  const cordoned = kubernetesNode(facts.observation, name)?.schedulable === 'no';
  const reason = `${podsLeft(pods)} to evict`;
  if (record === undefined || !cordoned) return { kind: 'drain-node', target: { node: name, because: reason } };
  if (pods.length === 0) return undefined;
  const elapsedSeconds = secondsBetween(record.since, at);
  const timeoutSeconds = drainTimeoutSeconds(limits);
  const overdueBlockers =
    elapsedSeconds > timeoutSeconds
      ? [overdueDrainBlocker({ facts, name, pods, record, elapsedSeconds, timeoutSeconds })]
      : [];
  const pauseSeconds = Math.max(
    overdueBlockers.length > 0 ? overdueEvictionPauseSeconds : evictionPauseSeconds,
    limits?.evict_interval ?? 0,
  );
  if (secondsBetween(record.at, at) >= pauseSeconds)
    return { kind: 'drain-node', target: { node: name, because: reason }, blockers: overdueBlockers };
  const waits =
    overdueBlockers.length > 0
      ? []
      : pods.slice(0, 20).map((pod) => ({ on: pod, ...whyPodRemains(record, pod, name) }));
  return { kind: 'wait', waits, blockers: overdueBlockers };
}

function whyPodRemains({ refused }: DrainRecord, pod: string, node: string): Reason {
  const refusal = refused.find((one) => one.pod === pod);
  return refusal
    ? {
        kind: 'not-evicted',
        because: `not evicted from ${node} yet: ${refusal.because}`,
        quote: `${pod} ${refusal.because}`,
      }
    : { kind: 'terminating', because: `it is terminating on ${node}`, quote: pod };
}

interface OverdueDrain {
  facts: Facts;
  name: string;
  pods: string[];
  record: DrainRecord;
  elapsedSeconds: number;
  timeoutSeconds: number;
}

function overdueDrainBlocker({
  facts,
  name,
  pods,
  record,
  elapsedSeconds,
  timeoutSeconds,
}: OverdueDrain): FoundBlocker {
  const remaining = pods.slice(0, 5).map((pod) => ({ pod, ...whyPodRemains(record, pod, name) }));
  const podReasons = remaining.map(({ pod, because }) => `${pod}: ${because}`);
  const remainingPods = `${podsLeft(pods)} (${podReasons.join('; ')})`;
  return {
    gate: 'drain',
    code: 'NotHealthy',
    node: name,
    because: `${name} is not drained after ${elapsedSeconds} s (the limit is ${timeoutSeconds} s): ${remainingPods}`,
    quote: remaining.map(({ quote }) => quote).join(' '),
    fix:
      'make these pods evictable or delete them (relax their PodDisruptionBudget, add replicas, or run kubectl delete pod)' +
      (isDeparted(facts, name) ? `, or declare ${name} again` : ''),
  };
}

function heldStage(node: string, reason: Reason): DepartureStage {
  const because = `${node} is leaving the cluster: ${reason.because}`;
  return {
    kind: 'held',
    held: [{ gate: 'departure', node, component: 'kubelet', ...reason, because }],
  };
}

import { isReadyEndpoint, mayOtherApiServersBeReady } from '../components/rollout/api-endpoints.ts';
import { controlPlanes, isControlPlane, nodeNamed } from '../declaration/nodes.ts';
import type { RepairRecord, RebootRecord } from '../observation.ts';
import { placements, type Facts } from '../reconcile/facts.ts';
import { describeStep, nodesOf, type Step } from '../reconcile/step.ts';
import { machineList, whyNoFreeSlot } from './machine-queue.ts';
import { mayBePoweredOff, isOutOfService } from './out-of-service.ts';
import type { RebootStage } from './reboot.ts';
import { isRepairInProgress, machineName, repairQueue, repairStage } from './repair.ts';

export interface WantedReboot {
  name: string;
  record: RebootRecord;
  stage: RebootStage;
}

/** A reason to wait: while Kubernetes can't be observed, it is unknown which pods are left on a node. */
export const kubernetesUnobservedReason = "Kubernetes can't be observed";

/** Why no reboot may begin now. `otherSteps` are the runnable steps that all other rules have planned. */
export function whyNoRebootMayBegin(facts: Facts, otherSteps: readonly Step[]): string | undefined {
  const { declaration, observation } = facts;
  const { rebootPause } = observation.records;
  if (rebootPause) return `${rebootPause.by} paused reboots at ${rebootPause.at}: ${rebootPause.because}`;
  const repair = repairQueue(observation.records).find((one) => isRepairActive(facts, one, otherSteps));
  if (repair) return `${machineName(declaration, repair.address)} is being repaired`;
  const [otherStep] = otherSteps;
  if (otherStep)
    return `other work comes first: ${describeStep(otherStep)}${otherSteps.length > 1 ? `, and ${otherSteps.length - 1} more` : ''}`;
  if (observation.kubernetes.state !== 'observed') return kubernetesUnobservedReason;
  const unreachable = declaration.nodes.filter(
    ({ name }) => observation.nodes[name]?.state !== 'observed' && !mayBePoweredOff(facts, name),
  );
  const maxUnreachable = declaration.constraints.maximum_unreachable_nodes_for_reboot;
  if (unreachable.length <= maxUnreachable) return undefined;
  const names = unreachable.slice(0, 5).map(({ name }) => name);
  return `${unreachable.length} nodes can't be reached (${names.join(', ')}); constraints.maximum_unreachable_nodes_for_reboot is ${maxUnreachable}`;
}

/** Whether a machine is being repaired, or its repair can start now. */
function isRepairActive(facts: Facts, repair: RepairRecord, otherSteps: readonly Step[]): boolean {
  const { records } = facts.observation;
  const machine = machineName(facts.declaration, repair.address);
  if (!isRepairInProgress(records, repair) || records.leases?.[machine] !== undefined) return false;
  const stage = repairStage(facts, repair);
  return stage === 'repairing' || stage === 'draining' || otherSteps.some((step) => nodesOf(step).includes(machine));
}

/**
 * Returns the nodes to drain for a reboot now, and the reason why the remaining nodes wait. Worker nodes come first, up to
 * `max_concurrent_reboots` at a time. Control planes follow, one at a time and never together with a worker node (A-07).
 */
export function nextReboots(facts: Facts, requests: WantedReboot[]): { names: string[]; because: string } {
  const { declaration } = facts;
  const { drains } = facts.observation.records;
  const active = requests.filter(({ stage }) => stage === 'draining' || stage === 'rebooting').map(({ name }) => name);
  const waiting = requests.filter(({ stage }) => stage === 'queued').map(({ name }) => name);
  const drainedForOtherWork = waiting.find((name) => drains?.[name] !== undefined);
  const queued = waiting.filter((name) => drains?.[name] === undefined);
  const workers = queued.filter((name) => !isControlPlane(declaration, name));
  const maxConcurrent = declaration.reboot?.max_concurrent_reboots ?? 1;
  if (active.length > 0 || workers.length > 0) {
    const freeSlots = active.some((name) => isControlPlane(declaration, name))
      ? 0
      : Math.max(0, maxConcurrent - active.length);
    const names = workers.slice(0, freeSlots);
    const ahead = [...active, ...names];
    return { names, because: whyNoFreeSlot('reboot', ahead, maxConcurrent) ?? controlPlanesAlone(ahead) };
  }
  const [first] = queued;
  if (first === undefined)
    return {
      names: [],
      because: drainedForOtherWork === undefined ? '' : `${drainedForOtherWork} is drained for other work`,
    };
  const because = whyNotRebootControlPlane(facts, first);
  return because === undefined ? { names: [first], because: controlPlanesAlone([first]) } : { names: [], because };
}

const controlPlanesAlone = (ahead: string[]): string =>
  `${machineList(ahead)} first: a control plane is not rebooted together with another node`;

/**
 * Why a control plane must not be rebooted now. Either the reboot might make etcd or the Kubernetes API unavailable (A-07), for
 * example because another control plane is out of service, or clients are still sent to this node's API server.
 */
export function whyNotRebootControlPlane(facts: Facts, name: string): string | undefined {
  const { etcd } = facts.observation;
  if (etcd.state !== 'observed') return `etcd can't be observed`;
  const behind = etcd.members.find(({ sync, role }) => sync !== 'synced' || role === 'learner');
  if (behind) return `the etcd member on ${behind.node ?? behind.name} is not in sync`;
  const others = otherControlPlanes(facts, name);
  const serving = placements(facts, 'kube-apiserver', others).filter((one) => one.condition === 'healthy');
  const notServing = others.find((node) => !serving.some((one) => one.node === node));
  return (
    whyAwaitOtherControlPlane(facts, name) ??
    (notServing && `the API server on ${notServing.name} does not serve`) ??
    whyAwaitEndpointRemoval(facts, name)
  );
}

const otherControlPlanes = ({ declaration }: Facts, name: string) =>
  controlPlanes(declaration).filter((node) => node.name !== name);

/** Why this control plane has to wait: another control plane is paused, or is drained or down for a reboot or a repair. */
export function whyAwaitOtherControlPlane(facts: Facts, name: string): string | undefined {
  const { leases = {} } = facts.observation.records;
  const others = otherControlPlanes(facts, name);
  const paused = others.find((node) => leases[node.name] !== undefined);
  if (paused) return `${paused.name} is paused by ${leases[paused.name]?.holder}`;
  const out = others.find((node) => isOutOfService(facts, node.name));
  return out && `${out.name} is rebooted or repaired first`;
}

/**
 * Why a control plane's reboot has to wait: its API server is still a ready Service endpoint. The reboot waits for the endpoint's removal
 * only if another API server can take over the clients.
 */
export function whyAwaitEndpointRemoval(facts: Facts, name: string): string | undefined {
  const node = nodeNamed(facts.declaration, name);
  return node &&
    isOutOfService(facts, name) &&
    isReadyEndpoint(facts, { node }) &&
    mayOtherApiServersBeReady(facts, { node })
    ? `clients are sent to its API server still`
    : undefined;
}

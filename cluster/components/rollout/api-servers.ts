import { lacksApproval } from '../../approvals/decide-approvals.ts';
import { versionOfImage } from '../../declaration/image-reference.ts';
import { controlPlanes } from '../../declaration/nodes.ts';
import { minorOf, parseVersion, type Version } from '../../declaration/versions/versions.ts';
import { excludedFromKeyChange } from '../../encryption/decide-encryption.ts';
import { combineBlocks, type Block, type Blocks } from '../../reconcile/blocks.ts';
import {
  combine,
  imageOf,
  unusableControlPlanes,
  nothing,
  placements,
  type Contribution,
  type Facts,
  type PlanningRule,
  type Reason,
} from '../../reconcile/facts.ts';
import { isAnyControlPlanePausedOrOff } from '../../reconcile/leases.ts';
import type { Step } from '../../reconcile/step.ts';
import { apiServerDowngradeBlocker } from '../../upgrades/api-server-downgrade.ts';
import {
  hasMinorOf,
  isOlderMinor,
  componentVersionsIn,
  upgradedAfterApiServers,
  whySkewTooLarge,
} from '../../upgrades/version-skew.ts';
import { kubernetesNode } from '../../view.ts';
import { componentInfo } from '../component.ts';
import { mayOtherApiServersBeReady, endpointSteps, isReadyEndpoint } from './api-endpoints.ts';
import { hasWantedSpec, targetForRunStep } from './placement.ts';
import type { Placement } from './placement.ts';
import { delayFailingApiServers } from './recovering-api-servers.ts';
import { holdBackIf, holdBack, rollOut } from './rollout.ts';

/**
 * Starts all missing API servers at once. Replaces failing API servers one at a time, unless a rule in `blocks.recovery` forbids it.
 * Replaces healthy but outdated API servers one at a time, and withdraws each from the endpoints one round before replacing it (A-01,
 *
 */
export const apiServers =
  (blocks: Blocks & { recovery: Block[] }): PlanningRule =>
  (facts) => {
    const all = apiServerPlacements(facts);
    const downgradeBlocker = apiServerDowngradeBlocker(facts);
    if (downgradeBlocker)
      return { ...nothing, steps: endpointSteps(facts, all, undefined), blockers: [downgradeBlocker] };
    const blockNewSpec = combineBlocks(facts, blocks.newSpec);
    const blockReplacement = combineBlocks(facts, blocks.replacement);
    const blockRecovery = combineBlocks(facts, blocks.recovery);
    const outdated = all.filter((one) => one.condition === 'healthy' && one.drift !== undefined && !one.failedStep);
    const replaceable = outdated.filter((one) => blockNewSpec(one) === undefined);
    const recoveryBlocked = all.filter((one) => one.condition === 'failing' && blockRecovery(one) !== undefined);
    const recovery = delayFailingApiServers(facts, { all, leftAlone: recoveryBlocked, blockNewSpec });
    const handled = [...outdated, ...recoveryBlocked, ...recovery.delayed];
    const rollout = rollOut(
      all.filter((one) => !handled.includes(one) && hasVoterOrContainer(facts, one)),
      { atOnce: 1, atLeast: 0, blockNewSpec },
    );
    const unblocked = replaceable.filter((one) => blockReplacement(one) === undefined);
    const held = [
      ...recoveryBlocked.flatMap((one) => holdBackIf(one, blockRecovery(one))),
      ...recovery.held,
      ...outdated.flatMap((one) => holdBackIf(one, blockNewSpec(one))),
      ...replaceable.flatMap((one) => holdBackIf(one, blockReplacement(one))).map((one) => ({ ...one, gate: 'A-01' })),
    ];
    return combine([rollout, { ...nothing, waits: recovery.waits, held }, replaceNext(facts, all, unblocked)]);
  };

/**
 * Updates the endpoints, and replaces one API server after it has been withdrawn from them.
 * `unblocked` lists the outdated API servers whose replacement is not blocked.
 */
function replaceNext(facts: Facts, all: Placement[], unblocked: Placement[]): Contribution {
  const next = unblocked.find((one) => !isReadyEndpoint(facts, one)) ?? unblocked[0];
  if (next === undefined) return { ...nothing, steps: endpointSteps(facts, all, undefined) };
  const replacement = replacementStep(facts, next);
  // The API server stays in the endpoints while its replacement awaits approval, or a control plane is paused, rebooted or repaired.
  const isDeferred = isAnyControlPlanePausedOrOff(facts) || lacksApproval(facts, replacement);
  const steps = endpointSteps(facts, all, isDeferred || hasSingleControlPlane(facts) ? undefined : next);
  if (isDeferred || mayBeStopped(facts, next)) return { ...nothing, steps: [...steps, replacement] };
  return { ...nothing, steps, held: hasSingleControlPlane(facts) ? [holdBack(next, awaitingWithdrawalReason)] : [] };
}

const awaitingWithdrawalReason: Reason = {
  kind: 'others-not-withdrawn',
  because:
    'this will be the only API server; waiting until the API servers that are being removed are withdrawn from the endpoints',
};

/**
 * The API server of a new control plane starts only after its etcd member has become a voter: until then, the node's addition may still
 * be undone.
 */
function hasVoterOrContainer({ observation: { etcd } }: Facts, { node, container }: Placement): boolean {
  if (container !== undefined || etcd.state !== 'observed') return true;
  return etcd.members.some((member) => member.node === node.name && member.role === 'voter');
}

export function apiServerPlacements(facts: Facts): Placement[] {
  return placements(facts, 'kube-apiserver', controlPlanes(facts.declaration));
}

/** an API server is stopped only while all others are known to be healthy. */
export const untilAllApiServersServe: Block = (facts) => () => {
  const all = apiServerPlacements(facts);
  const excluded = excludedFromKeyChange(facts);
  const unobserved = unusableControlPlanes(facts).filter((name) => !excluded.includes(name));
  if (unobserved.length > 0)
    return {
      kind: 'control-plane-unobserved',
      because: `${unobserved.join(', ')} can't be observed; no API server is stopped until all can be observed`,
      nodes: unobserved,
    };
  const unhealthy = all.find((one) => one.condition !== 'healthy' || one.failedStep !== undefined);
  if (unhealthy)
    return {
      kind: 'other-unhealthy',
      because: `the API server on ${unhealthy.node.name} is not healthy; no other API server is stopped until it recovers`,
      nodes: [unhealthy.node.name],
    };
  if (all.length + excluded.length < controlPlanes(facts.declaration).length)
    return { kind: 'not-prepared', because: 'not every control plane is prepared yet' };
  return undefined;
};

/** if a cluster has several API servers, each must be withdrawn from the endpoints before it is stopped. */
export const untilKubernetesIsObserved: Block = (facts) => () =>
  apiServerPlacements(facts).length > 1 && facts.observation.kubernetes.state !== 'observed'
    ? {
        kind: 'kubernetes-unobserved',
        because: "Kubernetes can't be observed, so the API server can't be withdrawn from the endpoints first",
      }
    : undefined;

/**
 * S-01, S-02: blocks the upgrade of the first API server if a component would then be too many minor versions behind. Once an API server
 * has the new minor version, nothing is blocked: the skew already exists, and the old component is upgraded only after the API servers.
 */
export const whileComponentsAreTooOld: Block = ({ declaration, observation, readImage }) => {
  const to = versionOfImage(declaration.images['kube-apiserver']);
  const existing = componentVersionsIn(observation, readImage);
  const servers = existing.filter(({ component }) => component === 'kube-apiserver');
  // If every API server's container is gone, the other components show which version the cluster has.
  const versionSources = servers.length > 0 ? servers : existing;
  if (to === undefined || versionSources.some(({ version }) => hasMinorOf(to, version))) return () => undefined;
  const skew = whySkewTooLarge(to, existing);
  return () =>
    skew && {
      ...skew,
      because: `${skew.because}; declare a version of ${minorOf({ ...to, minor: to.minor - 1 })} first`,
    };
};

/**
 * No component may be newer than an API server (S-02). A component's new version is blocked while any API server runs an older minor
 * version, or can't be observed and might run one. The block also applies on nodes where the component is not running yet.
 */
export function untilApiServersAreUpgraded(facts: Facts): (one: Placement) => Reason | undefined {
  const wanted = versionOfImage(facts.declaration.images['kube-apiserver']);
  // A container with the wanted spec has the wanted image, so only containers with a different spec are checked.
  const olderServer = apiServerPlacements(facts).find(
    (one) => !hasWantedSpec(one) && isOlderMinor(versionOfImage(imageOf(facts, one.container)), wanted),
  );
  const possiblyOlder = unusableControlPlanes(facts).find((name) => mayBeOlder(facts, name, wanted));
  const blockingNode =
    possiblyOlder !== undefined && !areApiServersKnownUpgraded(facts, wanted) ? possiblyOlder : undefined;
  return ({ component }) => {
    if (olderServer)
      return {
        kind: 'older-api-server',
        because: `${component} must not be newer than the API server on ${olderServer.node.name}`,
        nodes: [olderServer.node.name],
      };
    if (blockingNode === undefined) return undefined;
    const because = `${component} must not be newer than the API server on ${blockingNode}, which can't be observed`;
    return { kind: 'control-plane-unobserved', because, nodes: [blockingNode] };
  };
}

/**
 * Whether a control plane that can't be observed may run an older API server. Kubelets are upgraded after all API servers, so a control
 * plane with a new kubelet has a new API server, too. A control plane that was never prepared has no API server.
 */
function mayBeOlder({ observation }: Facts, name: string, wanted: Version | undefined): boolean {
  if (observation.records.nodes?.[name] === undefined) return false;
  const kubeletVersion = parseVersion(kubernetesNode(observation, name)?.kubeletVersion ?? '');
  return kubeletVersion === undefined || isOlderMinor(kubeletVersion, wanted);
}

/**
 * Whether all API servers must already run the wanted minor version. The proof is a kubelet, kube-proxy, scheduler or controller manager
 * with that version: it could start only after every API server was upgraded, and API servers are never downgraded (S-03, S-04).
 */
function areApiServersKnownUpgraded({ observation, readImage }: Facts, wanted: Version | undefined): boolean {
  return componentVersionsIn(observation, readImage).some(({ component, version }) => {
    const running = parseVersion(version ?? '');
    return upgradedAfterApiServers.includes(component) && running !== undefined && !isOlderMinor(running, wanted);
  });
}

const hasSingleControlPlane = ({ declaration }: Facts): boolean => controlPlanes(declaration).length === 1;

/**
 * Whether the API server may be stopped now. Normally it must have been withdrawn from the endpoints. A cluster's only declared API server
 * is never withdrawn, and replacing it causes an outage of a few seconds. It may be stopped once the API servers of departing
 * control planes have been withdrawn.
 */
function mayBeStopped(facts: Facts, next: Placement): boolean {
  return hasSingleControlPlane(facts) ? !mayOtherApiServersBeReady(facts, next) : !isReadyEndpoint(facts, next);
}

function replacementStep(facts: Facts, next: Placement): Step {
  const disruption = hasSingleControlPlane(facts) ? 'outage' : 'restart';
  return { kind: 'run-component', component: 'kube-apiserver', targets: [targetForRunStep(next)], disruption };
}

/** Whether at least one API server is healthy, so that components that need the API may be started. */
export function someApiServerServes(facts: Facts): boolean {
  return apiServerPlacements(facts).some((one) => one.condition === 'healthy');
}

/**
 * Returns why a component must keep its old spec until the API servers are updated and healthy (S-02, S-03). A control plane that can't
 * be observed blocks only image changes, because its API server may still run the old version.
 */
export function untilApiServersAreDone(facts: Facts): (one: Placement) => Reason | undefined {
  const unfinished = apiServerPlacements(facts).find((one) => !hasWantedSpec(one) || one.condition !== 'healthy');
  const unobserved = unusableControlPlanes(facts);
  return (one) => {
    if (unfinished)
      return {
        kind: 'api-server-first',
        because: `waiting for the API server on ${unfinished.node.name}`,
        nodes: [unfinished.node.name],
      };
    if (unobserved.length > 0 && getsOtherImage(facts, one))
      return {
        kind: 'control-plane-unobserved',
        because: `the version of the API server on ${unobserved.join(', ')} can't be observed`,
        nodes: unobserved,
      };
    return undefined;
  };
}

function getsOtherImage(facts: Facts, { component, container, drift }: Placement): boolean {
  const image = drift === undefined ? undefined : imageOf(facts, container);
  return image !== undefined && image !== facts.declaration.images[componentInfo[component].image];
}

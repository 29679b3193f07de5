import { isRunning, pausedLast } from '../components/rollout/placement.ts';
import type { Placement } from '../components/rollout/placement.ts';
import { optionsOf } from '../declaration/pools.ts';
import { isOutOfService } from '../maintenance/out-of-service.ts';
import { nextDrainStage } from '../nodes/departing.ts';
import { combine, imageOf, nothing, type Contribution, type Facts, type Reason } from '../reconcile/facts.ts';
import type { Target } from '../reconcile/step-base.ts';
import type { Step } from '../reconcile/step.ts';
import { kubernetesNode } from '../view.ts';

/** Returns a check that blocks the upgrade of a kubelet until its node is drained. The check returns the reason to wait, if any. */
export function untilDrained(facts: Facts): (kubelet: Placement) => Reason | undefined {
  return (kubelet) => {
    if (!wantsDrain(facts, kubelet)) return undefined;
    return nextDrainStage(facts, kubelet.node.name) === undefined
      ? undefined
      : { kind: 'not-drained', because: `waiting for ${kubelet.node.name} to be drained` };
  };
}

interface UpgradeDrainInput {
  kubelets: Placement[];
  /** Returns a reason, other than a pending drain, why a kubelet must not be replaced now. */
  blockReplacement: (kubelet: Placement) => Reason | undefined;
}

/**
 * Drains nodes before their kubelet is upgraded, if the declaration requests drains. One node is drained at a time until an upgraded
 * kubelet is healthy, and then `max_concurrent_drains` nodes at a time. Each unhealthy kubelet counts against that limit. A node is
 * uncordoned once its kubelet matches the declaration.
 */
export function upgradeDrains(facts: Facts, { kubelets, blockReplacement }: UpgradeDrainInput): Contribution {
  const { declaration, observation } = facts;
  const waiting = kubelets.filter(
    (kubelet) =>
      wantsDrain(facts, kubelet) && kubelet.failedStep === undefined && blockReplacement(kubelet) === undefined,
  );
  const hasDrainBegun = ({ node }: Placement) => observation.records.drains?.[node.name] !== undefined;
  const begun = waiting.filter(hasDrainBegun);
  const notBegun = waiting.filter((kubelet) => !hasDrainBegun(kubelet)).toSorted(pausedLast);
  const unhealthyCount = kubelets.filter(
    (kubelet) => kubelet.condition !== 'healthy' || kubelet.failedStep !== undefined,
  ).length;
  const hasHealthyUpgradedKubelet = kubelets.some(
    (kubelet) => kubelet.drift === undefined && kubelet.condition === 'healthy',
  );
  const maxDrains = hasHealthyUpgradedKubelet ? declaration.update_strategy.max_concurrent_drains : 1;
  const freeSlots = Math.max(0, maxDrains - unhealthyCount - begun.length);
  return combine([planDrains(facts, [...begun, ...notBegun.slice(0, freeSlots)]), planUncordons(facts, kubelets)]);
}

/**
 * Whether the node needs a drain: it is registered, and its running kubelet is about to get another image. Other changes to the kubelet
 * need no drain, since they disturb no pod.
 */
function wantsDrain(facts: Facts, { node, container, condition, drift }: Placement): boolean {
  const { declaration, observation } = facts;
  if (declaration.update_strategy.max_concurrent_drains === 0) return false;
  if (drift === undefined || !isRunning(condition) || !optionsOf(declaration, node).kubelet.in_place_update)
    return false;
  return (
    imageOf(facts, container) !== declaration.images.kubelet && kubernetesNode(observation, node.name) !== undefined
  );
}

function planDrains(facts: Facts, placements: Placement[]): Contribution {
  const stages = placements.map(({ node }) => nextDrainStage(facts, node.name)).filter((stage) => stage !== undefined);
  const targets = stages.flatMap((stage): Target[] => ('target' in stage ? [stage.target] : []));
  const step: Step = { kind: 'drain-node', before: 'upgrade', targets, disruption: 'drain' };
  return {
    ...nothing,
    steps: targets.length === 0 ? [] : [step],
    waits: stages.flatMap((stage) => ('waits' in stage ? stage.waits : [])),
    blockers: stages.flatMap(({ blockers = [] }) => blockers),
  };
}

/**
 * Uncordons declared nodes that no longer need to be drained. Either the node's upgrade, reboot or repair is done, or the node was removed
 * from the declaration and then added again.
 */
function planUncordons(facts: Facts, kubelets: Placement[]): Contribution {
  const { records } = facts.observation;
  const targets = kubelets.flatMap((kubelet): Target[] => {
    if (
      records.drains?.[kubelet.node.name] === undefined ||
      wantsDrain(facts, kubelet) ||
      kubelet.condition !== 'healthy'
    )
      return [];
    if (isOutOfService(facts, kubelet.node.name)) return [];
    return [{ node: kubelet.node.name, because: 'its kubelet is as declared' }];
  });
  return targets.length === 0
    ? nothing
    : { ...nothing, steps: [{ kind: 'uncordon-node', targets, disruption: 'none' }] };
}

import { nodeNamed } from '../declaration/nodes.ts';
import { optionsOf } from '../declaration/pools.ts';
import type { ContainerTarget } from '../reconcile/step-base.ts';
import type { Step } from '../reconcile/step.ts';
import type { Contribution, Facts } from '../reconcile/facts.ts';
import { conditionOf, isRunning } from '../components/rollout/placement.ts';

/**
 * Marks the steps that start a stopped kubelet, so that these steps first set the node's `boot_taints`. The machine may have just booted,
 * and pods must not start before the taints are set.
 */
export function markBootTaintsFirst(facts: Facts, contribution: Contribution): Contribution {
  const withBootTaints = (target: ContainerTarget): ContainerTarget => {
    const node = nodeNamed(facts.declaration, target.node);
    const observedNode = facts.observation.nodes[target.node];
    const isKubeletRunning =
      observedNode?.state === 'observed' && isRunning(conditionOf(observedNode.containers.kubelet));
    const hasTaints = node !== undefined && optionsOf(facts.declaration, node).kubelet.boot_taints.length > 0;
    return hasTaints && !isKubeletRunning ? { ...target, first: 'boot taints' } : target;
  };
  const steps = contribution.steps.map((step): Step => {
    const startsContainer = step.kind === 'run-component' || step.kind === 'start-component';
    return startsContainer && step.component === 'kubelet'
      ? { ...step, targets: step.targets.map(withBootTaints) }
      : step;
  });
  return { ...contribution, steps };
}

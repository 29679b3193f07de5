import { controlPlanes } from '../declaration/nodes.ts';
import { nodesOf, type Step } from './step.ts';
import type { Target } from './step-base.ts';
import type { NodeLease } from '../observation.ts';
import { mayBePoweredOff } from '../maintenance/out-of-service.ts';
import { disruptsControlPlane } from './clashes.ts';
import type { Facts, FoundWait } from './facts.ts';

interface FilteredSteps {
  steps: Step[];
  waits: FoundWait[];
  notes: string[];
}

/** Whether any control plane is paused, or is being rebooted or repaired. If so, no other control plane may be disrupted. */
export function isAnyControlPlanePausedOrOff(facts: Facts): boolean {
  const { leases = {} } = facts.observation.records;
  return controlPlanes(facts.declaration).some(
    ({ name }) => leases[name] !== undefined || mayBePoweredOff(facts, name),
  );
}

/**
 * Removes steps on paused nodes from the plan, and reports each pause. A pause is recorded as a lease on the node. A paused control plane
 * counts as down: no step may disrupt the other control planes (E-07).
 */
export function withoutStepsOnPausedNodes(facts: Facts, steps: Step[]): FilteredSteps {
  const leases = Object.entries(facts.observation.records.leases ?? {});
  const mustNotDisruptControlPlanes = isAnyControlPlanePausedOrOff(facts);
  if (leases.length === 0 && !mustNotDisruptControlPlanes) return { steps, waits: [], notes: [] };
  const pausedNodes = new Set(leases.map(([node]) => node));
  const remaining = steps.flatMap((step): Step[] => {
    // Repairs are exempt. The code that plans a repair checks the other control planes itself, and a repair may be needed to recover a
    // machine that failed to reboot.
    if (mustNotDisruptControlPlanes && step.kind !== 'repair-machine' && disruptsControlPlane(facts, step)) return [];
    if (!nodesOf(step).some((node) => pausedNodes.has(node))) return [step];
    // An etcd bootstrap needs all its members, so the whole step is dropped if one of them is paused.
    if (!('targets' in step) || step.kind === 'bootstrap-etcd') return [];
    const targets = (step.targets as Target[]).filter(({ node }) => !pausedNodes.has(node));
    return targets.length === 0 ? [] : [{ ...step, targets }];
  });
  const hasDropped = remaining.length < steps.length || remaining.some((step, index) => step !== steps[index]);
  return hasDropped
    ? {
        steps: remaining,
        waits: leases.map(([node, lease]) => ({
          on: node,
          kind: 'paused',
          quote: `${lease.holder} ${lease.because}`,
          because: describePause(node, lease),
          until: 'approval' as const,
        })),
        notes: [],
      }
    : { steps, waits: [], notes: leases.map(([node, lease]) => describePause(node, lease)) };
}

export const describePause = (node: string, { holder, at, because }: NodeLease): string =>
  `${node} is paused by ${holder} since ${at} (${because}): the node is not changed until you run cke-client resume --node ${node}`;

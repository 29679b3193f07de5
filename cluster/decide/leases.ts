import { controlPlanes } from '../declaration/nodes.ts';
import { nodesOf, type Step } from '../steps/step.ts';
import type { Target } from '../steps/base.ts';
import type { Wait } from '../plan.ts';
import { isAway } from '../away.ts';
import { takesFromControlPlane } from './clashes.ts';
import type { Facts } from './facts.ts';

interface Spared {
  steps: Step[];
  waits: Wait[];
  notes: string[];
}

/** Whether a control plane is paused, or is being rebooted or repaired. Then no other control plane is disturbed. */
export function isControlPlaneHeld(facts: Facts): boolean {
  const { leases = {} } = facts.observation.records;
  return controlPlanes(facts.declaration).some(({ name }) => leases[name] !== undefined || isAway(facts, name));
}

/**
 * Takes steps on paused nodes out of the plan, and reports the pause. A paused control plane counts as down: no step may disturb the other
 * control planes (E-07).
 */
export function withoutLeased(facts: Facts, steps: Step[]): Spared {
  const leases = Object.entries(facts.observation.records.leases ?? {});
  const rules = isControlPlaneHeld(facts);
  if (leases.length === 0 && !rules) return { steps, waits: [], notes: [] };
  const names = new Set(leases.map(([node]) => node));
  const left = steps.flatMap((step): Step[] => {
    // Repairs are exempt: a repair has checked the other control planes itself, and may be needed to bring back a machine that failed to
    // reboot.
    if (rules && step.kind !== 'repair-machine' && takesFromControlPlane(facts, step)) return [];
    if (!nodesOf(step).some((node) => names.has(node))) return [step];
    // A bootstrap needs all its members.
    if (!('targets' in step) || step.kind === 'bootstrap-etcd') return [];
    const targets = (step.targets as Target[]).filter(({ node }) => !names.has(node));
    return targets.length === 0 ? [] : [{ ...step, targets }];
  });
  const sentence = (node: string, { holder, at, because }: (typeof leases)[number][1]) =>
    `${node} is paused by ${holder} since ${at} (${because}): nothing is changed there until cke-client resume --node ${node}`;
  const spared = left.length < steps.length || left.some((step, index) => step !== steps[index]);
  return spared
    ? {
        steps: left,
        waits: leases.map(([node, lease]) => ({
          on: node,
          because: sentence(node, lease),
          until: 'approval' as const,
        })),
        notes: [],
      }
    : { steps, waits: [], notes: leases.map(([node, lease]) => sentence(node, lease)) };
}

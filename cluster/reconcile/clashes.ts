import { isControlPlane } from '../declaration/nodes.ts';
import type { Step } from './step.ts';
import type { Facts } from './facts.ts';

/**
 * Keeps only one of the steps that disrupt the control plane (A-03, E-06). The order of priority is: etcd-rivers (the local proxy to
 * etcd), an etcd member, an API server, a whole machine. The dropped steps are planned again in a later round.
 */
export function withoutClashes(facts: Facts, steps: Step[]): Step[] {
  const first = steps
    .filter((step) => rankOf(facts, step) !== undefined)
    .toSorted((a, b) => sortKey(facts, a) - sortKey(facts, b))[0];
  return steps.filter((step) => rankOf(facts, step) === undefined || step === first);
}

/** Whether a step disrupts the control plane or changes etcd's members. Such steps run one at a time. */
export const disruptsControlPlane = (facts: Facts, step: Step): boolean => rankOf(facts, step) !== undefined;

const sortKey = (facts: Facts, step: Step): number => rankOf(facts, step) ?? Infinity;

/** Membership changes count as disruptive here, because etcd tolerates only one change at a time (E-06). */
const membershipChanges: readonly Step['kind'][] = [
  'add-etcd-member',
  'settle-etcd-member',
  'promote-etcd-member',
  'remove-etcd-member',
];

/** The rank of a step; the lowest rank runs first. Undefined for steps that don't disrupt the control plane. */
function rankOf({ declaration }: Facts, step: Step): number | undefined {
  if (membershipChanges.includes(step.kind)) return 1;
  if (step.disruption === 'none' || step.disruption === 'reload') return undefined;
  if (step.kind === 'reboot-node' || step.kind === 'repair-machine')
    return step.targets.some(({ node }) => isControlPlane(declaration, node)) ? 3 : undefined;
  if (step.kind === 'restart-etcd-member') return 1;
  if (step.kind !== 'run-component' && step.kind !== 'stop-component') return undefined;
  if (step.component === 'kube-apiserver') return 2;
  const onControlPlane = step.targets.some(({ node }) => isControlPlane(declaration, node));
  return step.component === 'etcd-rivers' && onControlPlane ? 0 : undefined;
}

import { isControlPlane } from '../declaration/nodes.ts';
import type { Step } from '../steps/step.ts';
import type { Facts } from './facts.ts';

/**
 * Lets only one step at a time disturb the control plane (A-03, E-06), in this order: etcd-rivers, an etcd member, an API server, a whole
 * machine. The other steps are planned again in a later round.
 */
export function withoutClashes(facts: Facts, steps: Step[]): Step[] {
  const first = steps
    .filter((step) => turnOf(facts, step) !== undefined)
    .toSorted((a, b) => turn(facts, a) - turn(facts, b))[0];
  return steps.filter((step) => turnOf(facts, step) === undefined || step === first);
}

/** Whether a step disturbs the control plane or changes etcd's members. Such steps run one at a time. */
export const takesFromControlPlane = (facts: Facts, step: Step): boolean => turnOf(facts, step) !== undefined;

const turn = (facts: Facts, step: Step): number => turnOf(facts, step) ?? Infinity;

/** These steps disturb nothing, but etcd tolerates only one change at a time (E-06). */
const membershipChanges: readonly Step['kind'][] = [
  'add-etcd-member',
  'settle-etcd-member',
  'promote-etcd-member',
  'remove-etcd-member',
];

/** Rank of a step, lowest first; undefined for steps that don't disturb the control plane. */
function turnOf({ declaration }: Facts, step: Step): number | undefined {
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

import { isControlPlane } from '../../declaration/nodes.ts';
import type { Membership } from '../../observation.ts';
import type { Step } from '../../reconcile/step.ts';
import { isPrepared, usableNode, type Facts } from '../../reconcile/facts.ts';
import type { MembershipContext } from './change.ts';

/** Cleans up the containers and data of members that were removed from etcd. An unreachable node is cleaned later. */
export function cleanUpRemovedMembers({ facts, etcd, record }: MembershipContext): Step[] {
  return Object.entries(record.memberships).flatMap(([node, membership]): Step[] => {
    if (!hasMembershipEnded({ facts, etcd }, node, membership) || !canCleanUpNow(facts, node)) return [];
    const because = 'its member was removed from etcd';
    return [{ kind: 'retire-etcd-member', target: { node, because }, disruption: 'none' }];
  });
}

/**
 * Whether the node's membership has ended: its member was removed, or the node stopped being a control plane before its member was added.
 * Returns false while etcd lists any member on the node, even with a different id: the recorded id may belong to a former member.
 */
export function hasMembershipEnded(
  { facts, etcd }: Pick<MembershipContext, 'facts' | 'etcd'>,
  node: string,
  { memberId, state }: Membership,
): boolean {
  if (etcd.members.some((member) => member.node === node || member.id === memberId)) return false;
  return state === 'removed' || memberId !== undefined || !isControlPlane(facts.declaration, node);
}

function canCleanUpNow(facts: Facts, node: string): boolean {
  if (facts.setAside.some((entry) => entry.node === node && entry.step === 'retire-etcd-member')) return false;
  const observedNode = facts.observation.departing?.[node]?.seen ?? usableNode(facts, node);
  return observedNode?.state === 'observed' && isPrepared(observedNode);
}

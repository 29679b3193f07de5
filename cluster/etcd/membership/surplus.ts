import { controlPlaneNames } from '../../declaration/nodes.ts';
import { memberLabel, stableSeconds, votersOf } from '../quorum.ts';
import { mayRemoveHealthyVoter } from './removal.ts';
import type { EtcdMember } from '../../observation.ts';
import { isDeparted, whyDrainNeedsFormerControlPlane } from '../../nodes/departing.ts';
import type { Contribution } from '../../reconcile/facts.ts';
import { isUndeclaredMember } from './undeclared-member.ts';
import {
  blocked,
  held,
  hasFailedMembershipStep,
  reportRefusal,
  planMemberRemoval,
  type MembershipContext,
} from './change.ts';
import { whyNotWithdrawn } from '../../components/rollout/withdrawal.ts';

/**
 * Removes a healthy voter that is no longer declared. Followers are removed before the leader. The node's API server must have been
 * removed from the Service endpoints first. The last undeclared voter stays while a departing node is being drained whose kubelet reaches
 * only the API servers of the former control planes.
 */
export function removeUndeclaredVoter(input: MembershipContext): Contribution | undefined {
  const { facts, etcd } = input;
  const surplus = votersOf(etcd).filter((member) => isUndeclaredMember(facts, member));
  const foreign = surplus.find(({ node }) => node === undefined);
  if (foreign)
    return blocked(undefined, {
      kind: 'refused',
      rule: 'I-13',
      because: `etcd has a member ${memberLabel(foreign)} (id ${foreign.id}) on no declared node: a person has to decide whether it is removed`,
    });
  const [next] = surplus.toSorted((a, b) => Number(a.leader === 'leader') - Number(b.leader === 'leader'));
  if (next?.node === undefined || hasFailedMembershipStep(facts, next.node)) return undefined;
  const isLast = surplus.length === 1;
  const waitReason = whyNotWithdrawn(facts, next.node) ?? (isLast ? whyDrainNeedsFormerControlPlane(facts) : undefined);
  if (waitReason !== undefined) return held(next.node, waitReason);
  // Check the removal as if the member were a follower: the step first moves leadership away, and then repeats the check.
  const asFollower = { ...etcd, members: etcd.members.map((one) => (one === next ? withoutLeadership(next) : one)) };
  const declaredNames = controlPlaneNames(facts.declaration);
  const verdict = mayRemoveHealthyVoter({
    etcd: asFollower,
    memberId: next.id,
    wantedSize: declaredNames.length,
    staying: declaredNames,
    stableSeconds: stableSeconds(etcd),
  });
  if (verdict.kind !== 'allowed') return reportRefusal(next.node, verdict);
  const because = isDeparted(facts, next.node) ? 'it has left the declaration' : 'it is no longer a control plane';
  return planMemberRemoval(input, next, { manner: 'healthy-voter', because });
}

const withoutLeadership = (member: EtcdMember): EtcdMember => ({
  ...member,
  leader: member.leader === 'leader' ? 'follower' : member.leader,
});

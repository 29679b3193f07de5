import { memberLabel, votersOf, type ObservedEtcd } from '../quorum.ts';
import { failureCause, mayRemoveFailedVoter } from './removal.ts';
import type { Step } from '../../reconcile/step.ts';
import { lacksApproval } from '../../approvals/decide-approvals.ts';
import { startUndeclaredMembers } from '../start.ts';
import { usableNode, type Contribution, type Facts } from '../../reconcile/facts.ts';
import { isAnyControlPlanePausedOrOff } from '../../reconcile/leases.ts';
import { isUndeclaredMember } from './undeclared-member.ts';
import { hasFailedMembershipStep, reportRefusal, planMemberRemoval, step, type MembershipContext } from './change.ts';
import { conditionOf, isRunning } from '../../components/rollout/placement.ts';

/**
 * Seconds that a voter must be down before it is removed as failed, whether it is undeclared or has lost its data. The delay keeps a slow
 * member from counting as failed (I-09).
 */
export const failedVoterGraceSeconds = 10;

/**
 * Removes failed members before any member is added (I-06). Being down is not enough (I-09): the member's node must also no longer be a
 * declared control plane.
 */
export function removeFailedUndeclaredVoter(input: MembershipContext): Contribution | undefined {
  const { facts, etcd } = input;
  const failed = votersOf(etcd).filter((member) => member.sync !== 'synced' && isUndeclaredMember(facts, member));
  const [member] = failed.filter(({ node }) => node !== undefined);
  if (member === undefined) return undefined;
  const verdict = mayRemoveFailedVoter({
    etcd,
    memberId: member.id,
    cause: failureCause(member, 'not-declared'),
    failedSeconds: Math.floor(member.sinceSeconds ?? 0),
    graceSeconds: failedVoterGraceSeconds,
  });
  const because = `it is not declared as a control plane any more, and down: ${member.because ?? 'no reason given'}`;
  return verdict.kind === 'allowed'
    ? planMemberRemoval(input, member, { manner: 'failed-voter', because })
    : reportRefusal(memberLabel(member), verdict);
}

/**
 * Starts a stopped, undeclared voter if its removal lacks approval or is delayed by a paused control plane. The delay may last for days,
 * and etcd tolerates one failure less while the voter is down. The voter stays down if it has a CORRUPT alarm. It also stays down if its
 * container would have to be recreated: the new container would run the declared etcd version, which may not be approved yet.
 */
export function startVotersAwaitingRemoval(facts: Facts, etcd: ObservedEtcd): Step[] {
  const down = votersOf(etcd).filter(
    (member) => member.sync !== 'synced' && isUndeclaredMember(facts, member) && !member.alarms.includes('CORRUPT'),
  );
  if (down.length === 0) return [];
  return startUndeclaredMembers(facts).filter(({ target, manner }) => {
    const memberId = down.find(({ node }) => node === target.node)?.id;
    if (memberId === undefined || manner !== 'start') return false;
    const removal: Step = { kind: 'remove-etcd-member', manner: 'failed-voter', memberId, target, disruption: 'none' };
    return isAnyControlPlanePausedOrOff(facts) || lacksApproval(facts, removal);
  });
}

/**
 * W-05: a declared voter that has lost its data is never started again. It is removed, and added again as a new member with a new
 * directory. If the approval policy lists `data-loss`, a person has to approve giving up the member's data.
 */
export function removeVoterWithLostData({ facts, etcd, record }: MembershipContext): Contribution | undefined {
  const [member] = votersOf(etcd).filter(({ node, id, sync }) => {
    const seen = sync === 'unsynced' && node !== undefined ? usableNode(facts, node) : undefined;
    if (node === undefined || seen === undefined || record.memberships[node]?.memberId !== id) return false;
    const gone = seen.etcdDirectory === 'absent' || seen.etcdDirectory === 'empty';
    return gone && !isRunning(conditionOf(seen.containers.etcd)) && !hasFailedMembershipStep(facts, node);
  });
  if (member?.node === undefined) return undefined;
  const failedSeconds = Math.floor(member.sinceSeconds ?? 0);
  const graceSeconds = failedVoterGraceSeconds;
  const verdict = mayRemoveFailedVoter({
    etcd,
    memberId: member.id,
    cause: failureCause(member, 'directory-lost'),
    failedSeconds,
    graceSeconds,
  });
  if (verdict.kind !== 'allowed') return undefined;
  const because = `its data directory is gone: the member is removed, and ${member.node} gets a new one with the data of the others`;
  return step({
    kind: 'remove-etcd-member',
    manner: 'lost-data',
    memberId: member.id,
    target: { node: member.node, because },
  });
}

import type { EtcdMember, Membership } from '../../observation.ts';
import { noAlarmOrUpgrade, noCorruption } from '../alarms.ts';
import {
  hasSyncedVoters,
  countVoters,
  hasQuorum,
  learnersOf,
  memberById,
  memberLabel,
  quorum,
  votersOf,
} from '../quorum.ts';
import type { ObservedEtcd } from '../quorum.ts';
import { isStable } from '../stability.ts';
import { allOf, allowed, refused, refusedForNow, unknown } from '../verdict.ts';
import type { Verdict } from '../verdict.ts';

export interface HealthyVoterRemoval {
  etcd: ObservedEtcd;
  memberId: string;
  /** Number of declared control planes. */
  wantedSize: number;
  /** Names of the declared control planes, whose members stay in the cluster. If absent, all members stay. */
  staying?: readonly string[];
  /** Seconds for which every voter has been in sync without a break. */
  stableSeconds: number;
}

/**
 * Whether an in-sync voter may be removed. The remaining voters must be a quorum (I-02, I-08). They must also tolerate one more failure
 * (I-03), unless the cluster shrinks to fewer than three members. The voter must be neither the leader (I-08) nor the last voter (I-10).
 * No other change may be under way (I-04, I-15). docs/reference/rules.md explains the rule numbers.
 */
export function mayRemoveHealthyVoter(removal: HealthyVoterRemoval): Verdict {
  const { etcd, memberId, wantedSize, staying, stableSeconds } = removal;
  const member = memberById(etcd, memberId);
  if (member === undefined) return refused('I-11', `etcd has no member ${memberId}`);
  const label = memberLabel(member);
  if (member.role === 'learner') return refused('I-08', `${label} is a learner`);
  if (member.sync === 'unsynced')
    return refused('I-08', `${label} is not in sync: it can only be removed as a failed member`);
  if (member.sync === 'unknown') return unknown('I-08', `cannot observe ${label}`);
  const voters = votersOf(etcd);
  if (voters.length < 2) return refused('I-10', `${label} is the last voter: removing it deletes the cluster`);
  const after = countVoters(voters.filter(({ id }) => id !== memberId));
  const when = `after removing ${label}`;
  const shrinksBelowThree = wantedSize < 3 && after.total < 3;
  const needed = quorum(after.total);
  return allOf(
    hasQuorum(etcd),
    doesNotLead(etcd, memberId),
    isSizeSurplus(voters.length, wantedSize),
    learnersOf(etcd).length === 0
      ? allowed
      : refused('I-04', 'there is still a learner: one membership change at a time'),
    noAlarmOrUpgrade(etcd, staying),
    isStable(stableSeconds),
    hasSyncedVoters({ rule: 'I-02', voters: after, needed, when, otherwise: 'writes would stop' }),
    shrinksBelowThree
      ? allowed
      : hasSyncedVoters({
          rule: 'I-03',
          voters: after,
          needed: needed + 1,
          when,
          otherwise: 'one more failure would stop writes',
        }),
  );
}

/**
 * A voter may be removed only if there are more voters than declared control planes (I-18). A member that is being replaced is therefore
 * removed only after its successor was added.
 */
function isSizeSurplus(voters: number, wanted: number): Verdict {
  if (voters > wanted) return allowed;
  return refused('I-18', `there are ${voters} voters and ${wanted} are wanted: a new member must be added first`);
}

function doesNotLead(etcd: ObservedEtcd, memberId: string): Verdict {
  const member = memberById(etcd, memberId);
  if (member?.leader === 'follower') return allowed;
  if (member?.leader === 'leader')
    return refused('I-08', `${memberLabel(member)} is the leader: leadership must be moved to another member first`);
  return unknown('I-08', 'cannot observe which member leads');
}

/** The reason for removing a member that is down. A member is never removed just for being slow (I-09). */
export type FailureCause = 'not-declared' | 'directory-lost' | 'corrupt' | 'approved';

/**
 * Returns `corrupt` if the member has a CORRUPT alarm, otherwise `defaultCause`. `corrupt` takes precedence, because with any other cause
 * the member's own alarm would block its removal (I-15).
 */
export function failureCause(
  member: Pick<EtcdMember, 'alarms'> | undefined,
  defaultCause: 'not-declared' | 'directory-lost',
): FailureCause {
  return member?.alarms.includes('CORRUPT') ? 'corrupt' : defaultCause;
}

export interface FailedVoterRemoval {
  etcd: ObservedEtcd;
  memberId: string;
  cause: FailureCause | 'none';
  /** Seconds for which the voter has been out of sync. */
  failedSeconds: number;
  /** Seconds for which the voter has to be out of sync before it may be removed. */
  graceSeconds: number;
}

/**
 * Whether a failed voter may be removed (I-09). The other voters must form a quorum that can commit the removal (I-01), and the grace
 * period must be over. Being down is not enough: there must also be a `cause`. The stability rule (I-04) does not apply, because the
 * cluster becomes stable only after the removal.
 */
export function mayRemoveFailedVoter({
  etcd,
  memberId,
  cause,
  failedSeconds,
  graceSeconds,
}: FailedVoterRemoval): Verdict {
  const member = memberById(etcd, memberId);
  if (member === undefined) return refused('I-11', `etcd has no member ${memberId}`);
  const label = memberLabel(member);
  if (member.role === 'learner') return refused('I-09', `${label} is a learner, not a failed voter`);
  if (member.sync === 'synced') return refused('I-09', `${label} is in sync: it has not failed`);
  if (cause === 'none') return refused('I-09', `${label} is down, which alone is no reason to remove it`);
  if (failedSeconds < graceSeconds)
    return refusedForNow(
      'I-09',
      `${label} has been down for ${failedSeconds} s; its grace period is ${graceSeconds} s`,
    );
  const voters = votersOf(etcd);
  if (voters.length < 2) return refused('I-10', `${label} is the last voter: removing it deletes the cluster`);
  const otherVoters = voters.filter(({ id }) => id !== memberId);
  return allOf(
    hasQuorum({ members: [...otherVoters, { ...member, sync: 'unsynced' }] }),
    cause === 'corrupt' ? noCorruption({ members: otherVoters }) : noCorruption(etcd),
  );
}

export interface LearnerRemoval {
  etcd: ObservedEtcd;
  memberId: string;
  /** The recorded membership of the learner's node. */
  recorded: Membership | undefined;
}

/**
 * Whether a learner may be removed. A learner has no vote, so a quorum that can commit the removal is enough. But this program removes only
 * learners that it added (I-13).
 */
export function mayRemoveLearner({ etcd, memberId, recorded }: LearnerRemoval): Verdict {
  const member = memberById(etcd, memberId);
  if (member === undefined) return refused('I-11', `etcd has no member ${memberId}`);
  if (member.role === 'voter') return refused('I-13', `${memberLabel(member)} is a voter`);
  return allOf(isOurs(member, recorded), hasQuorum(etcd));
}

/** Whether this program added the learner: its id is recorded, or the step that added it was interrupted before recording the id. */
function isOurs(member: EtcdMember, recorded: Membership | undefined): Verdict {
  if (recorded?.memberId === member.id) return allowed;
  if (recorded?.state === 'first-start' && recorded.memberId === undefined && member.name === '') return allowed;
  return refused('I-13', `${memberLabel(member)} was not added by cke: a person has to decide whether it is removed`);
}

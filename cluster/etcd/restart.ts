import type { EtcdMember, EtcdObservation } from '../observation.ts';
import { allOf, allowed, refused, unknown } from './verdict.ts';
import type { Verdict } from './verdict.ts';
import { hasSyncedVoters, countVoters, memberById, memberLabel, quorum, votersOf } from './quorum.ts';
import type { ObservedEtcd } from './quorum.ts';
import { noCorruption } from './alarms.ts';

export interface RestartVoterInput {
  etcd: EtcdObservation;
  memberId: string;
  /** Set when an outage is accepted. In a cluster of one or two voters, restarting any voter causes an outage. */
  outage?: 'accepted';
}

/**
 * Whether a voter may be restarted. The other voters must form a quorum during the restart. This is rule I-03 with the restarting member
 * counted as down; see table T1 in docs/reference/rules.md. A voter that is already out of sync may also be restarted, as long as the other voters
 * form a quorum.
 */
export function mayRestartVoter({ etcd, memberId, outage }: RestartVoterInput): Verdict {
  if (etcd.state === 'unobservable') return unknown('I-01', `cannot observe etcd: ${etcd.because}`);
  const member = memberById(etcd, memberId);
  if (member === undefined) return refused('I-11', `etcd has no member ${memberId}`);
  const voters = votersOf(etcd);
  const otherVoters = countVoters(voters.filter(({ id }) => id !== memberId));
  const label = memberLabel(member);
  if (member.role === 'learner') return noCorruption(etcd);
  if (outage === 'accepted' && voters.length <= 2)
    return allOf(
      noCorruption(etcd),
      hasSyncedVoters({
        rule: 'A-06',
        voters: otherVoters,
        needed: otherVoters.total,
        when: `besides ${label}`,
        otherwise: `restarting ${label} would be a second failure, not a planned outage`,
      }),
    );
  if (voters.length <= 2)
    return refused(
      'A-06',
      `restarting ${label}, one of ${voters.length} voters, is an outage: it needs to be accepted first`,
    );
  return allOf(
    noCorruption(etcd),
    hasSyncedVoters({
      rule: 'I-03',
      voters: { ...otherVoters, total: voters.length },
      needed: quorum(voters.length),
      when: `while ${label} restarts`,
      otherwise: 'writes would stop',
    }),
  );
}

export interface MoveLeaderInput {
  etcd: ObservedEtcd;
  /** Id of the new leader. */
  to: string;
}

/** Whether leadership may move to a member. The member must be a voter and in sync. */
export function mayMoveLeader({ etcd, to }: MoveLeaderInput): Verdict {
  const target = memberById(etcd, to);
  if (target === undefined) return refused('I-11', `etcd has no member ${to}`);
  if (target.role === 'learner') return refused('I-08', `${memberLabel(target)} is a learner: it cannot lead`);
  if (target.sync !== 'synced')
    return refused('I-08', `${memberLabel(target)} is not known to be in sync: it should not lead`);
  return allowed;
}

/**
 * Returns the id of the best new leader: among the synced voters other than `currentLeaderId`, the one with the highest applied
 * index. Returns undefined if there is no such voter.
 */
export function nextLeader(etcd: ObservedEtcd, currentLeaderId: string): string | undefined {
  const candidates = votersOf(etcd).filter(({ id, sync }) => id !== currentLeaderId && sync === 'synced');
  const [best] = candidates.toSorted((a, b) => (appliedIndex(a) < appliedIndex(b) ? 1 : -1));
  return best?.id;
}

const appliedIndex = (member: EtcdMember): bigint => BigInt(member.appliedIndex ?? '0');

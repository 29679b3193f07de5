import type { EtcdMember } from '../../observation.ts';
import { noAlarmOrUpgrade } from '../alarms.ts';
import {
  hasSyncedVoters,
  countVoters,
  hasQuorum,
  leaderOf,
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

export interface LearnerAddition {
  etcd: ObservedEtcd;
  peerUrl: string;
  /** Number of declared control planes. */
  wantedSize: number;
  /** Names of the declared control planes, whose members stay in the cluster. If absent, all members stay. */
  staying?: readonly string[];
  /** Seconds for which every voter has been in sync without a break. */
  stableSeconds: number;
}

/**
 * Whether a member may be added. A new member always joins as a learner (I-05). All voters must be in sync (I-06), no other change may be
 * under way (I-04, I-15), and no member may have the peer URL yet (I-12).
 *
 * etcd derives a member's id from its peer URL and the current time. So a new member that reused a removed member's peer URL within two
 * seconds could get that member's id. I-04 prevents this by requiring a pause after every membership change.
 */
export function mayAddLearner({ etcd, peerUrl, wantedSize, staying, stableSeconds }: LearnerAddition): Verdict {
  return allOf(
    hasQuorum(etcd),
    isSizeWanted(votersOf(etcd), wantedSize, staying),
    isNewUrl(etcd, peerUrl),
    hasNoLearner(etcd),
    allVotersSynced(etcd),
    noAlarmOrUpgrade(etcd, staying),
    isStable(stableSeconds),
  );
}

/**
 * I-18: refuses a new member if etcd already has more voters than declared. Replacing a member may add one extra voter, but never two.
 *
 * The limit does not apply when all voters are leaving, because it would cause a deadlock. A voter is removed only after the API server on
 * its node is removed from the endpoints of the `kubernetes` Service. That needs a healthy API server on a declared control plane, and
 * such an API server needs a new etcd member.
 */
function isSizeWanted(voters: EtcdMember[], wanted: number, staying: readonly string[] | undefined): Verdict {
  const allLeave = staying && voters.every(({ node }) => node !== undefined && !staying.includes(node));
  if (voters.length <= wanted || allLeave) return allowed;
  return refused('I-18', `there are ${voters.length} voters and ${wanted} are wanted: a voter must be removed first`);
}

function isNewUrl({ members }: ObservedEtcd, peerUrl: string): Verdict {
  const existing = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
  return existing ? refused('I-12', `member ${existing.id} has the peer URL ${peerUrl} already`) : allowed;
}

/** I-04: one change at a time. */
function hasNoLearner(etcd: ObservedEtcd): Verdict {
  const learners = learnersOf(etcd);
  if (learners.length === 0) return allowed;
  return refused('I-04', `${learners.map(memberLabel).join(', ')} is still a learner: one membership change at a time`);
}

/** I-06: failed members must be removed before a new member is added. */
function allVotersSynced(etcd: ObservedEtcd): Verdict {
  const voters = countVoters(votersOf(etcd));
  return hasSyncedVoters({
    rule: 'I-06',
    voters,
    needed: voters.total,
    when: 'now',
    otherwise: 'a failed member has to be removed before a new member is added',
  });
}

export interface LearnerPromotion {
  etcd: ObservedEtcd;
  memberId: string;
  /** Names of the declared control planes, whose members stay in the cluster. If absent, all members stay. */
  staying?: readonly string[];
  /** Whether the data directory on the learner's node belongs to this learner, and not to an earlier member on that node. */
  directory: 'matches' | 'differs' | 'unknown';
  /** Seconds for which the learner has been seen caught up without a break. */
  caughtUpSeconds: number;
}

/**
 * Largest accepted lag of a learner, in raft entries. etcd itself promotes a learner that has reached 90 % of the leader's index. At index
 * 10 million, such a learner would lack a million entries.
 */
const largestLag = 1_000n;

/**
 * Lag in raft entries that is always accepted. The indexes of leader and learner are read a moment apart, so they may differ slightly. On
 * a young cluster, 1 % of the leader's index would be too small a tolerance (see `isCaughtUp`).
 */
const alwaysAcceptedLag = 10n;

/** How long a learner must stay caught up before it is promoted. */
const caughtUpPauseSeconds = 2;

/**
 * Whether a learner may become a voter (I-07). The learner must have been started, have the right data directory, and have been caught up
 * for two seconds.
 *
 * The current voters that are in sync must also form a quorum of the enlarged cluster, without counting the learner. This does not apply
 * when there is only one voter, because the quorum of a two-member cluster is both members.
 */
export function mayPromote({ etcd, memberId, staying, directory, caughtUpSeconds }: LearnerPromotion): Verdict {
  const learner = memberById(etcd, memberId);
  if (learner === undefined) return refused('I-11', `etcd has no member ${memberId}`);
  const label = memberLabel(learner);
  if (learner.role === 'voter') return refused('I-07', `${label} is a voter already`);
  if (learner.name === '') return refused('I-07', `${label} was never started`);
  if (directory === 'differs') return refused('I-07', `the data directory of ${label} belongs to another membership`);
  if (directory === 'unknown') return unknown('I-07', `cannot observe the data directory of ${label}`);
  if (caughtUpSeconds < caughtUpPauseSeconds)
    return refusedForNow(
      'I-07',
      `${label} has been caught up for ${caughtUpSeconds} s; a promotion requires ${caughtUpPauseSeconds} s`,
    );
  const voters = countVoters(votersOf(etcd));
  const needed = voters.total === 1 ? 1 : quorum(voters.total + 1);
  return allOf(
    hasQuorum(etcd),
    noAlarmOrUpgrade(etcd, staying),
    isCaughtUp(etcd, learner),
    hasSyncedVoters({
      rule: 'I-07',
      voters,
      needed,
      when: `promoting ${label} makes ${voters.total + 1} voters, which must have a quorum without it; at present`,
      otherwise: 'a failure of the new voter would stop writes',
    }),
  );
}

/** A learner may lag by 1000 entries or 1 % of the leader's index, whichever is less. A lag of 10 entries is always accepted. */
export function isCaughtUp(etcd: Pick<ObservedEtcd, 'members'>, learner: EtcdMember): Verdict {
  const leader = leaderOf(etcd);
  const label = memberLabel(learner);
  if (leader?.appliedIndex === undefined) return unknown('I-07', "cannot observe the leader's applied index");
  if (learner.appliedIndex === undefined) return unknown('I-07', `cannot observe the applied index of ${label}`);
  const leaderIndex = BigInt(leader.appliedIndex);
  const lag = leaderIndex - BigInt(learner.appliedIndex);
  const onePercent = leaderIndex / 100n;
  const maxLag = onePercent > largestLag ? largestLag : onePercent < alwaysAcceptedLag ? alwaysAcceptedLag : onePercent;
  if (lag <= maxLag) return allowed;
  return refusedForNow(
    'I-07',
    `${label} is ${lag} entries behind the leader, and a promotion allows at most ${maxLag}`,
  );
}

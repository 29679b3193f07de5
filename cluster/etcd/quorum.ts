import type { EtcdMember, EtcdObservation } from '../observation.ts';
import { allowed, refusedForNow, unknown } from './verdict.ts';
import type { Verdict } from './verdict.ts';

export type ObservedEtcd = Extract<EtcdObservation, { state: 'observed' }>;

/** Number of votes that are a majority of `voters`. */
export function quorum(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

export function votersOf({ members }: Pick<ObservedEtcd, 'members'>): EtcdMember[] {
  return members.filter(({ role }) => role === 'voter');
}

export function learnersOf({ members }: Pick<ObservedEtcd, 'members'>): EtcdMember[] {
  return members.filter(({ role }) => role === 'learner');
}

/** Display name of a member: the name of its node if known, otherwise the member's name, otherwise its id. */
export function memberLabel({ node, name, id }: Pick<EtcdMember, 'node' | 'name' | 'id'>): string {
  return node ?? (name || `member ${id}`);
}

/** Numbers of voters by state. When a rule needs a number of votes, voters that can't be observed count as down. */
export interface VoterCount {
  total: number;
  synced: number;
  /** Display names of the voters that can't be observed. */
  unobserved: string[];
}

export function countVoters(voters: readonly EtcdMember[]): VoterCount {
  return {
    total: voters.length,
    synced: voters.filter(({ sync }) => sync === 'synced').length,
    unobserved: voters.filter(({ sync }) => sync === 'unknown').map(memberLabel),
  };
}

interface SyncedVotersCheck {
  rule: string;
  /** The voters after the planned change. */
  voters: VoterCount;
  needed: number;
  /** The first words of the verdict's `because`, e.g. `after removing cp-2`. */
  when: string;
  /** What happens with fewer than `needed` voters in sync, e.g. `writes would stop`. */
  otherwise: string;
}

/**
 * Whether at least `needed` voters are in sync. If too few are, the verdict is `unknown` when the unobservable voters could make up the
 * difference, and `refused` when they could not.
 */
export function hasSyncedVoters({ rule, voters, needed, when, otherwise }: SyncedVotersCheck): Verdict {
  const { synced, total, unobserved } = voters;
  if (synced >= needed) return allowed;
  const explanation = `${when}, ${synced} of ${total} voters are known to be in sync and ${needed} are needed, else ${otherwise}`;
  if (synced + unobserved.length >= needed)
    return unknown(rule, `cannot observe ${unobserved.join(', ')}: ${explanation}`, unobserved);
  return refusedForNow(rule, explanation);
}

/** I-01: a membership change is requested only if there is a quorum to commit it. */
export function hasQuorum(etcd: Pick<ObservedEtcd, 'members'>): Verdict {
  const voters = countVoters(votersOf(etcd));
  return hasSyncedVoters({
    rule: 'I-01',
    voters,
    needed: quorum(voters.total),
    when: 'now',
    otherwise: 'nothing can be committed',
  });
}

/** I-11: members are named by their id, never by name or address. */
export function memberById(etcd: Pick<ObservedEtcd, 'members'>, id: string): EtcdMember | undefined {
  return etcd.members.find((member) => member.id === id);
}

/** The leader according to the last observation. Requests to promote a learner or to move leadership are sent to the leader (I-17). */
export function leaderOf({ members }: Pick<ObservedEtcd, 'members'>): EtcdMember | undefined {
  return members.find(({ leader }) => leader === 'leader');
}

/** I-04: seconds for which all voters have been in sync; 0 if any voter is not in sync. */
export function stableSeconds(etcd: ObservedEtcd): number {
  const syncedSeconds = votersOf(etcd).map(({ sync, sinceSeconds = 0 }) => (sync === 'synced' ? sinceSeconds : 0));
  return Math.floor(Math.min(...syncedSeconds));
}

/** Seconds for which a member has been in sync (`synced`) or out of sync (`not`). Returns 0 if the member is not in the given state. */
export function secondsInSyncState(etcd: ObservedEtcd, memberId: string, sync: 'synced' | 'not'): number {
  const member = memberById(etcd, memberId);
  const actual = member?.sync === 'synced' ? 'synced' : 'not';
  return actual === sync ? Math.floor(member?.sinceSeconds ?? 0) : 0;
}

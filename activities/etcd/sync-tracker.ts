import type { ObservedEtcd } from '../../cluster/etcd/quorum.ts';
import type { EtcdObservation } from '../../cluster/observation.ts';

/** If two observations are further apart than this, the timers of in-sync members are reset: a member may have lagged in between. */
const longestGapMilliseconds = 90_000;

interface SyncHistory {
  /** The cluster id and the members' ids and roles, as one string. It changes whenever the member list changes. */
  signature: string;
  /** Time of the last successful observation, in milliseconds since 1970. */
  at: number;
  /** For each member id: whether the member was in sync, and when it entered that state. */
  members: Map<string, { sync: 'synced' | 'not synced'; since: number }>;
}

/**
 * Tracks how long each member has been in sync or out of sync. Any change to the member list resets the timers of all in-sync members
 * (I-04). A member is added only after these timers reach 10 s, so a removed member's peer URL can't be reused right away (I-12).
 */
export interface SyncTracker {
  /** Returns the observation with `sinceSeconds` filled in. */
  note(cluster: string, etcd: EtcdObservation): EtcdObservation;
}

/**
 * The timers live in this Temporal worker's memory. After the worker restarts, or on another worker, they start at 0. That is safe: it
 * only delays changes.
 */
export function createSyncTracker(now: () => number = Date.now): SyncTracker {
  const histories = new Map<string, SyncHistory>();
  return {
    note(cluster, etcd) {
      const before = histories.get(cluster);
      if (etcd.state === 'unobservable') {
        // The next observation resets the timers of in-sync members. The timers of out-of-sync members keep running.
        if (before) histories.set(cluster, { ...before, signature: 'not observed' });
        return etcd;
      }
      const at = now();
      const signature = memberListSignature(etcd);
      const unbrokenHistory =
        before && before.signature === signature && at - before.at <= longestGapMilliseconds ? before : undefined;
      const members: SyncHistory['members'] = new Map();
      const timedMembers = etcd.members.map((member) => {
        const sync = member.sync === 'synced' ? ('synced' as const) : ('not synced' as const);
        const last = (unbrokenHistory ?? (sync === 'not synced' ? before : undefined))?.members.get(member.id);
        const since = last?.sync === sync ? last.since : at;
        members.set(member.id, { sync, since });
        return { ...member, sinceSeconds: (at - since) / 1000 };
      });
      histories.set(cluster, { signature, at, members });
      return { ...etcd, members: timedMembers };
    },
  };
}

function memberListSignature({ clusterId, members }: ObservedEtcd): string {
  return [clusterId, ...members.map(({ id, role }) => `${id} ${role}`).toSorted()].join(', ');
}

import type { ObservedEtcd } from '../../cluster/etcd/quorum.ts';
import type { EtcdObservation } from '../../cluster/observation.ts';

/** After a longer gap between two observations, the time in sync restarts at 0: too much may have happened unseen. */
const longestGapMilliseconds = 90_000;

interface Seen {
  /** Ids and roles of the members. */
  list: string;
  at: number;
  /** For each member id: whether it was in sync, and since when without a break. */
  members: Map<string, { sync: 'synced' | 'not'; since: number }>;
}

/**
 * Remembers since when each member has been in sync or out of sync. Any change of the member list resets the time of all members in sync
 * (I-04), so that no peer URL is reused soon after its member was removed (I-12).
 */
export interface Steadiness {
  /** Returns the observation with `sinceSeconds` filled in. */
  note(cluster: string, etcd: EtcdObservation): EtcdObservation;
}

/** The times are kept in this worker's memory. After a restart, or on another worker, they start at 0, which only delays changes. */
export function createSteadiness(now: () => number = Date.now): Steadiness {
  const known = new Map<string, Seen>();
  return {
    note(cluster, etcd) {
      const before = known.get(cluster);
      if (etcd.state === 'unobservable') {
        // At the next observation, the time of members in sync restarts at 0, and members out of sync keep their time.
        if (before) known.set(cluster, { ...before, list: 'not observed' });
        return etcd;
      }
      const at = now();
      const list = signature(etcd);
      const steady = before && before.list === list && at - before.at <= longestGapMilliseconds ? before : undefined;
      const members: Seen['members'] = new Map();
      const noted = etcd.members.map((member) => {
        const sync = member.sync === 'synced' ? ('synced' as const) : ('not' as const);
        const last = (steady ?? (sync === 'not' ? before : undefined))?.members.get(member.id);
        const since = last?.sync === sync ? last.since : at;
        members.set(member.id, { sync, since });
        return { ...member, sinceSeconds: (at - since) / 1000 };
      });
      known.set(cluster, { list, at, members });
      return { ...etcd, members: noted };
    },
  };
}

function signature({ clusterId, members }: ObservedEtcd): string {
  return [clusterId, ...members.map(({ id, role }) => `${id} ${role}`).toSorted()].join(', ');
}

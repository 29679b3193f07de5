import { quorum } from '../etcd/quorum.ts';
import { allOf, allowed, refused, unknown } from '../etcd/verdict.ts';
import type { Verdict } from '../etcd/verdict.ts';

export interface RestoreFacts {
  /** Number of voters in sync, and of all voters; undefined while etcd can't be queried. */
  voters: { synced: number; total: number } | undefined;
  /** Nodes on which an etcd process runs. They are named in the message if etcd can't be queried. */
  running?: readonly string[];
  /** The snapshot's etcd revision, as a decimal string. */
  snapshotRevision: string | undefined;
  /** The cluster's newest known etcd revision, as a decimal string. */
  currentRevision: string | undefined;
  /** Whether a person has accepted the loss of all writes after the snapshot. */
  loss: 'accepted' | 'not accepted';
}

/** W-09: a restore is allowed only when the quorum is lost and a person has accepted the loss of writes. */
export function mayRestore({ voters, running = [], snapshotRevision, currentRevision, loss }: RestoreFacts): Verdict {
  return allOf(quorumIsLost(voters, running), lossIsAccepted(snapshotRevision, currentRevision, loss));
}

function quorumIsLost(voters: RestoreFacts['voters'], running: readonly string[]): Verdict {
  const detail = running.length === 0 ? '' : `: etcd runs on ${running.join(', ')}, but can't be queried`;
  if (voters === undefined) return unknown('W-09', `cannot observe whether the quorum is lost${detail}`);
  const needed = quorum(voters.total);
  if (voters.synced < needed) return allowed;
  return refused(
    'W-09',
    `the cluster is healthy: ${voters.synced} of ${voters.total} voters are in sync and the quorum is ${needed}; ` +
      'a restore would discard the current data',
  );
}

function lossIsAccepted(
  snapshot: string | undefined,
  current: string | undefined,
  loss: RestoreFacts['loss'],
): Verdict {
  if (loss === 'accepted') return allowed;
  if (current === undefined || snapshot === undefined)
    return unknown('W-09', 'cannot observe how many revisions the cluster is ahead of the snapshot');
  const lost = BigInt(current) - BigInt(snapshot);
  if (lost <= 0n) return allowed;
  return refused(
    'W-09',
    `the snapshot has revision ${snapshot} and the cluster was at ${current}: ` +
      `${lost} revisions would be lost, and nobody has accepted that`,
  );
}

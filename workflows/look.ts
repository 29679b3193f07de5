import { ActivityFailure, TimeoutFailure } from '@temporalio/common';
import type { Decision, Round } from '../activities/contracts/operations.ts';
import { wantsFullLook } from '../cluster/shares.ts';
import { mapBounded } from './bounded.ts';
import { lookingActivities, onWatchingWorker, shareActivities } from './proxies.ts';

/** Number of shares that are observed in parallel. */
const sharesAtOnce = 5;

/** If the watching worker does not pick up a look, looks go to any worker for this many milliseconds. */
const unwatchedMilliseconds = 60_000;

/**
 * Creates the function by which one operation observes its cluster and plans a round. `shares` comes from the previous decision, and is
 * absent for a small cluster.
 *
 * For a large cluster, the worker that runs the watch makes the decision, since only that worker knows which nodes are quiet. All workers
 * help with a full look: each observes some shares of the nodes. The deciding worker then queries a node again only if the node's digest
 * differs from the digest it already has.
 */
export function createLook(): (round: Round, shares: number | undefined) => Promise<Decision> {
  let unwatchedUntil = 0;
  return async (round, shares) => {
    if (shares === undefined || Date.now() < unwatchedUntil) return lookingActivities.observeAndDecide(round);
    const input = wantsFullLook(round) ? { ...round, nodeDigests: await lookAtShares(round, shares) } : round;
    try {
      return await onWatchingWorker(round.cluster).observeAndDecide(input);
    } catch (error) {
      if (!wasNotTaken(error)) throw error;
      unwatchedUntil = Date.now() + unwatchedMilliseconds;
      return lookingActivities.observeAndDecide(round);
    }
  };
}

/** A share that fails has no digests, so the deciding worker queries that share's nodes itself. */
async function lookAtShares({ cluster, requestedBy = 'nobody' }: Round, shares: number): Promise<string[]> {
  const all = Array.from({ length: shares }, (_, share) => ({ cluster, requestedBy, share, shares }));
  const results = await mapBounded(all, sharesAtOnce, (one) => shareActivities.lookAtShare(one));
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

const wasNotTaken = (error: unknown): boolean =>
  error instanceof ActivityFailure &&
  error.cause instanceof TimeoutFailure &&
  error.cause.timeoutType === 'SCHEDULE_TO_START';

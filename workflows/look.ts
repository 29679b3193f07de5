import { ActivityFailure, TimeoutFailure } from '@temporalio/common';
import type { Decision, Round } from '../activities/contracts/operations.ts';
import { wantsFullLook } from '../cluster/shares.ts';
import { mapBounded } from './bounded.ts';
import { lookingActivities, onWatchingWorker, shareActivities } from './proxies.ts';

/** Shares that are looked at side by side. */
const sharesAtOnce = 5;

/** Milliseconds for which the watching worker is not waited for again, after it has not taken a look. */
const unwatchedMilliseconds = 60_000;

/**
 * Makes the function by which one operation observes its cluster and plans a round. `shares` is that of the decision before, and absent
 * for a small cluster.
 *
 * The worker that runs the watch decides for a large cluster, since only it knows which nodes are quiet. All workers help it with a full
 * look: each takes shares of the nodes, and the deciding worker asks only those nodes again whose digest differs from what it knows.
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

/** A share that fails has no digests, so the deciding worker asks its nodes. */
async function lookAtShares({ cluster, requestedBy = 'nobody' }: Round, shares: number): Promise<string[]> {
  const all = Array.from({ length: shares }, (_, share) => ({ cluster, requestedBy, share, shares }));
  const results = await mapBounded(all, sharesAtOnce, (one) => shareActivities.lookAtShare(one));
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

const wasNotTaken = (error: unknown): boolean =>
  error instanceof ActivityFailure &&
  error.cause instanceof TimeoutFailure &&
  error.cause.timeoutType === 'SCHEDULE_TO_START';

import { ActivityFailure, TimeoutFailure } from '@temporalio/common';
import type { Decision, Round } from '../activities/contracts/operations.ts';
import { wantsFullLook } from '../cluster/shares.ts';
import { mapBounded } from './bounded.ts';
import { lookingActivities, onWatchingWorker, shareActivities } from './proxies.ts';

/** Shares that are looked at side by side. */
const sharesAtOnce = 5;

/**
 * Observes a cluster and plans a round. `shares` comes from the previous decision, and absent for a small cluster.
 *
 * The worker that runs the watch decides for a large cluster, since only it knows which nodes are quiet. All workers take part in a full
 * look: each observes shares of the nodes. The deciding worker then asks a node again only if the node's digest differs from that of its
 * own last observation.
 */
export async function lookAndDecide(round: Round, shares: number | undefined): Promise<Decision> {
  if (shares === undefined) return lookingActivities.observeAndDecide(round);
  const input = wantsFullLook(round) ? { ...round, nodeDigests: await lookAtShares(round, shares) } : round;
  try {
    return await onWatchingWorker(round.cluster).observeAndDecide(input);
  } catch (error) {
    if (!wasNotTaken(error)) throw error;
    return lookingActivities.observeAndDecide(round);
  }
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

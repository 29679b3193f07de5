import { ActivityFailure, TimeoutFailure } from '@temporalio/common';
import type { Decision, Round } from '../../activities/contracts/operations.ts';
import { needsFullObservation } from '../../cluster/reconcile/shares.ts';
import { mapBounded } from '../bounded.ts';
import { generalActivities, onWatchingWorker, shareActivities } from '../proxies.ts';

/** Number of shares that are observed in parallel. A share is a subset of the worker nodes of a large cluster. */
const parallelShares = 5;

/** If the Temporal worker that watches the cluster fails to pick up a task, any Temporal worker may observe the cluster for this long. */
const anyWorkerFallbackMs = 60_000;

/**
 * Creates the function that an operation calls to observe its cluster and plan a round. `shares` is the number of subsets into which the
 * nodes are split. The previous round's `Decision` provides that number; it is undefined for a small cluster.
 *
 * For a large cluster, the Temporal worker that watches the cluster's events plans the round, because only that worker knows which
 * nodes have not changed. When all nodes must be observed, the Temporal workers split the job: each observes some shares and returns a
 * digest of each node's state. The watching worker then queries only the nodes whose digests differ from those in its cache.
 */
export function createRoundPlanner(): (round: Round, shares: number | undefined) => Promise<Decision> {
  let useAnyWorkerUntil = 0;
  return async (round, shares) => {
    if (shares === undefined || Date.now() < useAnyWorkerUntil) return generalActivities.observeAndDecide(round);
    const input = needsFullObservation(round) ? { ...round, nodeDigests: await observeShares(round, shares) } : round;
    try {
      return await onWatchingWorker(round.cluster).observeAndDecide(input);
    } catch (error) {
      if (!wasNotPickedUp(error)) throw error;
      useAnyWorkerUntil = Date.now() + anyWorkerFallbackMs;
      return generalActivities.observeAndDecide(round);
    }
  };
}

/**
 * Returns the digests of the nodes. If observing a share fails, its digests are missing, and the Temporal worker that plans the round
 * queries those nodes itself.
 */
async function observeShares({ cluster, requestedBy = 'nobody' }: Round, shares: number): Promise<string[]> {
  const inputs = Array.from({ length: shares }, (_, share) => ({ cluster, requestedBy, share, shares }));
  const results = await mapBounded(inputs, parallelShares, (one) => shareActivities.lookAtShare(one));
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}

const wasNotPickedUp = (error: unknown): boolean =>
  error instanceof ActivityFailure &&
  error.cause instanceof TimeoutFailure &&
  error.cause.timeoutType === 'SCHEDULE_TO_START';

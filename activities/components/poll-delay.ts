const minPauseMilliseconds = 200;
const maxPauseMilliseconds = 1_000;

/**
 * Returns how many milliseconds to pause before polling a starting component again. The pause is a fifth of the time already waited,
 * but at least 200 ms and at most 1 s. Faster polling would use CPU on the manager and the node, and slow down the start.
 */
export function pollDelayAfter(waitedMilliseconds: number): number {
  return Math.min(maxPauseMilliseconds, Math.max(minPauseMilliseconds, waitedMilliseconds / 5));
}

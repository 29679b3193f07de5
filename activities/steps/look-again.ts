const minPauseMilliseconds = 200;
const maxPauseMilliseconds = 1_000;

/**
 * Returns how many milliseconds to pause before polling a starting component again. The pause is a fifth of the milliseconds `waited` so
 * far, but at least 200 ms and at most 1 s. Each poll takes CPU time on the manager and the node, which slows down the start.
 */
export function pauseAfter(waited: number): number {
  return Math.min(maxPauseMilliseconds, Math.max(minPauseMilliseconds, waited / 5));
}

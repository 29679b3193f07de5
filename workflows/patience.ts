import type { Wait } from '../cluster/plan.ts';

/** Seconds for which an operation only waits, checking every second, before it ends. */
const shortPause = 1;
const shortest = 25;

/** Seconds for which an operation waits for starting components: machines may be busy. decide() reports them as blockers long before. */
const longPause = 5;
const longest = 600;

/** Seconds until the next check of an operation that has only waited for `waited` seconds; undefined when it should end. */
export function pauseBeforeLook(waits: readonly Wait[], waited: number): number | undefined {
  // An approval may take a day: the operation does not hold the lock for so long.
  if (waits.every(({ until }) => until === 'approval')) return undefined;
  if (waited < shortest) return shortPause;
  return waited < longest && waits.some(({ until }) => until === 'started') ? longPause : undefined;
}

/**
 * Seconds until a campaign for all nodes checks its progress again, after a check of so many milliseconds: 5 to 30. Each check asks every
 * node, and must not take the worker's time from the rollout in a large cluster.
 */
export const pauseAfterCheck = (milliseconds: number): number => Math.min(30, Math.max(5, (10 * milliseconds) / 1000));

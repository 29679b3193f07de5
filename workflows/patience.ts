import type { Wait } from '../cluster/plan.ts';

/** An operation that can only wait checks every `shortPause` seconds, and ends after `shortest` seconds. */
const shortPause = 1;
const shortest = 25;

/**
 * While components are starting, an operation goes on checking every `longPause` seconds, for up to `longest` seconds: machines may be
 * busy. decide() reports such components as blockers long before that.
 */
const longPause = 5;
const longest = 600;

/**
 * Seconds until the next check of an operation that has done nothing but wait for `waited` seconds; undefined when the operation should
 * end.
 */
export function pauseBeforeLook(waits: readonly Wait[], waited: number): number | undefined {
  // An approval may take a day: the operation does not hold the lock for so long.
  if (waits.every(({ until }) => until === 'approval')) return undefined;
  if (waited < shortest) return shortPause;
  return waited < longest && waits.some(({ until }) => until === 'started') ? longPause : undefined;
}

/**
 * Seconds (5 to 30) until a campaign for all nodes checks its progress again. `milliseconds` is how long the last check took. Each check
 * queries every node, so in a large cluster frequent checks would slow down the rollout.
 */
export const pauseAfterCheck = (milliseconds: number): number => Math.min(30, Math.max(5, (10 * milliseconds) / 1000));

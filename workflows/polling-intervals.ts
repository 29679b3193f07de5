import type { Wait } from '../cluster/plan.ts';

/** While there is no step to run, an operation checks the cluster every `shortPauseSeconds`, and ends after `normalWaitSeconds`. */
const shortPauseSeconds = 1;
const normalWaitSeconds = 25;

/**
 * If components are still starting, the operation waits longer, because their machines may be busy. It checks every `longPauseSeconds`,
 * for up to `startupWaitSeconds`. decide() reports slow components as blockers long before that limit.
 */
const longPauseSeconds = 5;
const startupWaitSeconds = 600;

/**
 * Returns the seconds until an operation's next check, or undefined if the operation should end. `waitedSeconds` is how long
 * the operation has waited since it last ran a step.
 */
export function secondsUntilNextRound(waits: readonly Wait[], waitedSeconds: number): number | undefined {
  // An approval may take a day, and the operation must not hold the cluster's lock for that long.
  if (waits.every(({ until }) => until === 'approval')) return undefined;
  if (waitedSeconds < normalWaitSeconds) return shortPauseSeconds;
  return waitedSeconds < startupWaitSeconds && waits.some(({ until }) => until === 'started')
    ? longPauseSeconds
    : undefined;
}

/**
 * Returns the seconds (5 to 30) until a cluster-wide workflow, such as a CA rotation, checks its progress again. The pause is ten
 * times the duration of the last check (`lastCheckMilliseconds`). Each check queries every node, so in a large cluster frequent checks
 * would slow down the rollout.
 */
export const secondsUntilNextCheck = (lastCheckMilliseconds: number): number =>
  Math.min(30, Math.max(5, (10 * lastCheckMilliseconds) / 1000));

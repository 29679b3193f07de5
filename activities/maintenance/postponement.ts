import { randomInt } from 'node:crypto';
import type { Postponement } from '../../cluster/observation.ts';

/**
 * Delays in seconds before the next drain attempt. The delay starts at 5 minutes and doubles each time, up to 20 minutes. A random jitter
 * of up to 5 minutes is added.
 */
const [firstDelay, longestDelay, maxJitter] = [300, 1200, 300];

/** Computes when to retry a reboot or repair, for example after its drain was abandoned. */
export function nextPostponement(previous: Postponement | undefined, because: string): Postponement {
  const times = (previous?.times ?? 0) + 1;
  const seconds = Math.min(firstDelay * 2 ** (times - 1), longestDelay) + randomInt(maxJitter);
  return { times, because, until: new Date(Date.now() + seconds * 1000).toISOString() };
}

/**
 * Whether the reboot or repair is already postponed. This happens if an earlier attempt of the activity postponed it, and the Temporal
 * worker crashed before reporting the result.
 */
export const isPostponed = ({ postponed }: { postponed?: Postponement }): boolean =>
  postponed !== undefined && Date.parse(postponed.until) > Date.now();

import { randomInt } from 'node:crypto';
import type { Postponement } from '../../cluster/observation.ts';

/**
 * Seconds until the next attempt to drain: five minutes, then twice as long each time, twenty minutes at most; plus up to five minutes at
 * random.
 */
const [firstDelay, longestDelay, spread] = [300, 1200, 300];

/** Computes when to retry a reboot or repair whose drain was given up. */
export function postponement(before: Postponement | undefined, because: string): Postponement {
  const times = (before?.times ?? 0) + 1;
  const seconds = Math.min(firstDelay * 2 ** (times - 1), longestDelay) + randomInt(spread);
  return { times, because, until: new Date(Date.now() + seconds * 1000).toISOString() };
}

/**
 * Whether the reboot or repair is postponed already: an earlier attempt of this activity postponed it, and its worker crashed before it
 * could report.
 */
export const isPostponed = ({ postponed }: { postponed?: Postponement }): boolean =>
  postponed !== undefined && Date.parse(postponed.until) > Date.now();

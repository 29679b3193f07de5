import { z } from 'zod';
import type { Postponement } from '../../cluster/observation.ts';

/** The stored form of a postponement of a reboot or a repair. */
export const postponementSchema = z.object({
  times: z.number(),
  because: z.string(),
  until: z.iso.datetime(),
  needs: z.literal('person').exactOptional(),
});

/**
 * Ends the postponement of a reboot or repair, so that the next attempt may begin now. Called when a person repeats the request. Details
 * of earlier attempts, such as the time of the reboot command, are kept. Returns `record` itself if there is no postponement.
 */
export function withPostponementEnded<R extends { postponed?: Postponement }>(record: R, now: Date): R {
  const { postponed } = record;
  if (postponed === undefined || Date.parse(postponed.until) <= now.getTime()) return record;
  return { ...record, postponed: { ...postponed, until: now.toISOString() } };
}

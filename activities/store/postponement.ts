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
 * A request that a person has repeated: its next attempt may begin now. The rest of the record about earlier attempts stays, such as when
 * the machine was told to reboot. Returns the record itself when it was not postponed.
 */
export function withoutDelay<R extends { postponed?: Postponement }>(record: R, now: Date): R {
  const { postponed } = record;
  if (postponed === undefined || Date.parse(postponed.until) <= now.getTime()) return record;
  return { ...record, postponed: { ...postponed, until: now.toISOString() } };
}

import { seededRandom } from './model/world.ts';

/**
 * A schedule is a seed followed by entries. Each entry is a number below this limit. It encodes a kind of event and the event's
 * parameter, such as which pending call fails.
 */
export const entryLimit = 24 * 4096;

/** Picks an item using a number from a schedule. */
export const pick = <T>(items: readonly T[], choice: number): T => items[choice % items.length] as T;

/** Generates a seed's schedule, which is the same on every machine. */
export function scheduleOf(seed: number, length: number): number[] {
  const random = seededRandom(seed);
  return [seed, ...Array.from({ length }, () => Math.floor(random() * entryLimit))];
}

/** Deletes entries as long as the remaining schedule fails in the same way: large chunks first, then single entries. */
export async function shrink(schedule: number[], fails: (shorter: number[]) => Promise<boolean>): Promise<number[]> {
  let [seed = 0, ...rest] = schedule;
  for (let size = Math.ceil(rest.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < rest.length;) {
      const shorter = [...rest.slice(0, at), ...rest.slice(at + size)];
      if (await fails([seed, ...shorter])) rest = shorter;
      else at += size;
    }
  }
  return [seed, ...rest];
}

import type { Operation, Violation } from './history.ts';
import { checkLog } from './logs.ts';
import { checkRegister } from './registers.ts';

/**
 * Finds violations of linearizability: lost acknowledged writes, values that were never written, stale reads and duplicate entries.
 * The history must end with a read of each object, after all attempted writes.
 */
export function checkHistory(history: readonly Operation[]): Violation[] {
  const objects = [...new Set(history.map(({ object }) => object))];
  return objects.flatMap((object) => [...checkRegister(object, history), ...checkLog(object, history)]);
}

export interface Tally {
  readonly acknowledged: number;
  readonly refused: number;
  /** Number of writes that may or may not have taken effect. */
  readonly unknown: number;
  readonly reads: number;
  /** The longest time without an acknowledged write, in milliseconds. */
  readonly longestGap: number;
}

/** Counts the reads and writes for the report. The counts reveal a run that passed only because it had nothing to check. */
export function tally(history: readonly Operation[]): Tally {
  const writes = history.filter((one) => one.kind === 'write' || one.kind === 'append');
  const count = (wanted: string) => writes.filter(({ outcome }) => outcome === wanted).length;
  const acknowledgedTimes = writes.flatMap(({ outcome, end }) => (outcome === 'ok' ? [end] : [])).sort((a, b) => a - b);
  return {
    acknowledged: count('ok'),
    refused: count('failed'),
    unknown: count('unknown'),
    reads: history.length - writes.length,
    longestGap: acknowledgedTimes.reduce(
      (longest, end, index) => Math.max(longest, end - (acknowledgedTimes[index - 1] ?? end)),
      0,
    ),
  };
}

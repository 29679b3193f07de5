import { allowed, refusedForNow } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/**
 * Seconds for which all voters must be in sync before the next membership change. etcd itself requires that peers have been connected for
 * 5 s.
 */
const settledSeconds = 10;

/** I-04: whether all voters have been in sync for long enough to allow the next membership change. */
export function isStable(seconds: number): Verdict {
  if (seconds >= settledSeconds) return allowed;
  return refusedForNow(
    'I-04',
    `all voters have been in sync for ${seconds} s; the next change waits until ${settledSeconds} s have passed`,
  );
}

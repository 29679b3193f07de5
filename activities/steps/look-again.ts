const shortest = 200;
const longest = 1_000;

/**
 * Milliseconds until a step looks again at something that is starting: a fifth of the `waited` milliseconds so far, from 200 ms to 1 s.
 * Each look costs the manager and the node CPU time which the start itself needs.
 */
export function pauseAfter(waited: number): number {
  return Math.min(longest, Math.max(shortest, waited / 5));
}

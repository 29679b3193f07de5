import { DeadlineExceeded, within } from './deadlines.ts';

/** Failures in a row after which another one is expected. A single failure may come from our own busy process. */
const expectedAfter = 2;

const patienceMilliseconds = 1_000;

/**
 * Asks a server, but waits only a second after it has failed twice in a row: callers then get the last failure, so that a slow node does
 * not delay all others. The next successful answer, however late, restores the normal deadline.
 */
export function withLessPatience<T>(ask: () => Promise<T>): () => Promise<T> {
  let failures = 0;
  let last: unknown;
  return async () => {
    const isExpected = failures >= expectedAfter;
    const answer = ask();
    answer.then(
      () => (failures = 0),
      (error: unknown) => {
        failures += 1;
        last = error;
      },
    );
    if (!isExpected) return answer;
    return within(patienceMilliseconds, answer).catch((error: unknown) => {
      throw error instanceof DeadlineExceeded ? last : error;
    });
  };
}

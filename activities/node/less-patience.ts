import { DeadlineExceeded, within } from './deadlines.ts';

/** After this many failures in a row, the next call is expected to fail, too. A single failure may come from our own busy process. */
const expectedAfter = 2;

const patienceMilliseconds = 1_000;

/**
 * Wraps a request to a server. After two failures in a row, callers wait only one second and then get the last failure, so that a slow
 * node does not delay all others. The next successful answer, however late, restores the normal deadline.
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

import { DeadlineExceeded, awaitWithTimeout } from './deadlines.ts';

/**
 * After this many consecutive failures, the next call is expected to fail too. One failure is not enough, because it may only mean that
 * this process was busy.
 */
const failureThreshold = 2;

const shortTimeoutMilliseconds = 1_000;

/**
 * Wraps a request so that a slow node does not delay the other nodes. After two consecutive failures, callers wait at most one second. If
 * no answer arrives in that second, they get the previous error. Any successful answer, even a late one, restores the normal deadline.
 */
export function failFastAfterFailures<T>(request: () => Promise<T>): () => Promise<T> {
  let failures = 0;
  let lastError: unknown;
  return async () => {
    const expectsFailure = failures >= failureThreshold;
    const answer = request();
    answer.then(
      () => (failures = 0),
      (error: unknown) => {
        failures += 1;
        lastError = error;
      },
    );
    if (!expectsFailure) return answer;
    return awaitWithTimeout(shortTimeoutMilliseconds, answer).catch((error: unknown) => {
      throw error instanceof DeadlineExceeded ? lastError : error;
    });
  };
}

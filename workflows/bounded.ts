import { isCancellation } from '@temporalio/workflow';

/**
 * Calls `visit` for every item, with at most `concurrency` calls running at the same time, and waits for all calls. After a cancellation,
 * no new call starts, and the cancellation is thrown once the running calls have ended. All other failures are returned with the results.
 */
export async function mapBounded<T, R>(
  items: readonly T[],
  concurrency: number,
  visit: (item: T) => Promise<R>,
): Promise<PromiseSettledResult<R>[]> {
  const results: PromiseSettledResult<R>[] = [];
  const queue = [...items.entries()];
  let cancellation: { reason: unknown } | undefined;
  const processQueue = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined && cancellation === undefined; next = queue.shift()) {
      const [index, item] = next;
      try {
        results[index] = { status: 'fulfilled', value: await visit(item) };
      } catch (reason) {
        if (isCancellation(reason)) cancellation = { reason };
        results[index] = { status: 'rejected', reason };
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, processQueue));
  if (cancellation !== undefined) throw cancellation.reason;
  return results;
}

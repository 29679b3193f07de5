/**
 * Calls `visit` for every item, with at most `limit` calls running at a time. Returns the results in the order of the items. Throws the
 * error of the first call that fails.
 */
export async function mapWithConcurrency<T, R>(
  items: readonly T[],
  limit: number,
  visit: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const queue = [...items.entries()];
  const drainQueue = async () => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) results[next[0]] = await visit(next[1]);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, drainQueue));
  return results;
}

/**
 * Caches the result of a pure function by the identity of its argument, until the argument is garbage collected. Use it only for arguments
 * that are never mutated, such as declarations, specs and the facts of one decision.
 */
export function memoByIdentity<K extends object, V>(compute: (key: K) => V): (key: K) => V {
  const cache = new WeakMap<K, { result: V }>();
  return (key) => {
    const found = cache.get(key);
    if (found !== undefined) return found.result;
    const result = compute(key);
    cache.set(key, { result });
    return result;
  };
}

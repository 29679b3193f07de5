import type { Etcd3 } from 'etcd3';

/** Number of keys below each prefix, e.g. `/registry/pods/`: 112. */
export type KeyCounts = Record<string, number>;

/** At most this many prefixes get their own count, so that a backup's record stays small. All remaining keys share one count. */
const maxPrefixes = 200;
const otherKeysLabel = 'all others';

/** In an etcd range request, `\0` as the key means "from the first key", and as the range end means "to the last key". */
const unbounded = Buffer.from([0]);

/** Counts an etcd member's keys by prefix at `revision`, a decimal string. Reads only the first key of each prefix, and no values. */
export async function countKeys({ kv }: Pick<Etcd3, 'kv'>, revision: string): Promise<KeyCounts> {
  const counts: KeyCounts = {};
  let key = unbounded;
  let previous: { prefix: string; remaining: number } | undefined;
  for (;;) {
    const request = { key, range_end: unbounded, revision, limit: 1, keys_only: true, serializable: true };
    const { kvs, count } = await kv.range(request);
    const [first] = kvs;
    const remaining = Number(count);
    if (previous !== undefined) counts[previous.prefix] = previous.remaining - remaining;
    if (first === undefined) return counts;
    if (Object.keys(counts).length === maxPrefixes) return { ...counts, [otherKeysLabel]: remaining };
    const prefix = prefixOf(first.key.toString('latin1'));
    previous = { prefix, remaining };
    key = Buffer.from(firstAfter(prefix), 'latin1');
  }
}

/**
 * Returns the key up to its third slash: `/registry/pods/` for `/registry/pods/default/a`. A key with fewer slashes is cut after its last
 * slash. A key without a slash is its own prefix.
 */
function prefixOf(key: string): string {
  return /^(?:[^/]*\/){1,3}/u.exec(key)?.[0] ?? key;
}

/** Returns the first key that sorts after all keys under the prefix. */
function firstAfter(prefix: string): string {
  return prefix.endsWith('/') ? `${prefix.slice(0, -1)}0` : `${prefix}\0`;
}

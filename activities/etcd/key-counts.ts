import type { Etcd3 } from 'etcd3';

/** Number of keys below each prefix, e.g. `/registry/pods/`: 112. */
export type KeyCounts = Record<string, number>;

/** Keys beyond this many prefixes are counted together, so that the record of a backup stays small. */
const mostPrefixes = 200;
const theRest = 'all others';

const everyKey = Buffer.from([0]);

/** Counts a member's keys at a revision (decimal). Reads no values, and only one key per prefix. */
export async function countKeys({ kv }: Pick<Etcd3, 'kv'>, revision: string): Promise<KeyCounts> {
  const counts: KeyCounts = {};
  let key = everyKey;
  let before: { prefix: string; left: number } | undefined;
  for (;;) {
    const asked = { key, range_end: everyKey, revision, limit: 1, keys_only: true, serializable: true };
    const { kvs, count } = await kv.range(asked);
    const [first] = kvs;
    const left = Number(count);
    if (before !== undefined) counts[before.prefix] = before.left - left;
    if (first === undefined) return counts;
    if (Object.keys(counts).length === mostPrefixes) return { ...counts, [theRest]: left };
    const prefix = prefixOf(first.key.toString('latin1'));
    before = { prefix, left };
    key = Buffer.from(firstAfter(prefix), 'latin1');
  }
}

/**
 * The key up to its third slash (`/registry/pods/` for `/registry/pods/default/a`), or up to its last slash if it has fewer. A key without
 * a slash is its own prefix.
 */
function prefixOf(key: string): string {
  return /^(?:[^/]*\/){1,3}/u.exec(key)?.[0] ?? key;
}

/** The first key that is not below the prefix. */
function firstAfter(prefix: string): string {
  return prefix.endsWith('/') ? `${prefix.slice(0, -1)}0` : `${prefix}\0`;
}

import { z } from 'zod';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';
import { createRecord } from './transaction.ts';
import { readValue } from './value.ts';

/** Stores the SSH host key of each node address. A key is either pinned on first contact or accepted by a person. */
export interface HostKeys {
  get(cluster: string, address: string): Promise<string | undefined>;
  /** Pins a key if the address has none yet. Returns the pinned key, which the caller must compare with the server's key. */
  pin(cluster: string, address: string, key: string): Promise<string>;
  /** Replaces the pinned key, at a person's request. Returns the former key. */
  accept(cluster: string, address: string, accepted: { key: string; by: string }): Promise<string | undefined>;
}

/** `by` is the person who accepted the key; absent if the key was pinned on first contact. */
const pinnedSchema = z.object({ key: z.string().min(1), at: z.iso.datetime(), by: z.string().exactOptional() });

export function storeHostKeys(connection: StoreConnection, now: () => Date): HostKeys {
  const get = async (cluster: string, address: string) =>
    (await readValue(connection, clusterKeys(cluster).hostKey(address), pinnedSchema))?.value.key;
  return {
    get,
    async pin(cluster, address, key) {
      const record = { key: clusterKeys(cluster).hostKey(address), schema: pinnedSchema };
      return (await createRecord(connection, record, { key, at: now().toISOString() }))?.key ?? key;
    },
    async accept(cluster, address, accepted) {
      const previousKey = await get(cluster, address);
      const value = JSON.stringify({ ...accepted, at: now().toISOString() });
      await connection.write((client) => client.put(clusterKeys(cluster).hostKey(address)).value(value).exec());
      return previousKey;
    },
  };
}

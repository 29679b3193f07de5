import { z } from 'zod';
import type { StoreConnection } from './connection.ts';
import { createRecord, deleteRecord } from './transaction.ts';
import { readValue } from './value.ts';

export interface Pause {
  by: string;
  because: string;
  /** RFC 3339. */
  at: string;
}

/** Stores the pauses that people set. A pause stops all changes to a cluster, or only new reboots, or only new repairs (E-07). */
export interface Pauses {
  get(cluster: string): Promise<Pause | undefined>;
  /** Records a pause, unless one exists. Returns the pause that is in force. */
  set(cluster: string, pause: { by: string; because: string }): Promise<Pause>;
  clear(cluster: string): Promise<void>;
}

export const pauseSchema = z.object({ by: z.string(), because: z.string(), at: z.iso.datetime() });

/** `keyOf` returns the key of a cluster's pause. */
export function storePauses(connection: StoreConnection, now: () => Date, keyOf: (cluster: string) => string): Pauses {
  const get = async (cluster: string) => (await readValue(connection, keyOf(cluster), pauseSchema))?.value;
  return {
    get,
    async set(cluster, { by, because }) {
      const pause: Pause = { by, because, at: now().toISOString() };
      return (await createRecord(connection, { key: keyOf(cluster), schema: pauseSchema }, pause)) ?? pause;
    },
    clear: async (cluster) => deleteRecord(connection, keyOf(cluster)),
  };
}

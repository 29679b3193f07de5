import { z } from 'zod';
import { isCipher, type Cipher } from '../../cluster/encryption/cipher.ts';
import { keyChangeStages, type EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { commit, putText, unchanged } from '../store/transaction.ts';
import { readValue, type Stored } from '../store/value.ts';

/** Records how each cluster's Secrets are encrypted, and how far a key change has progressed. Stores key names, never key material. */
export interface EncryptionRecords {
  get(cluster: string): Promise<Stored<EncryptionRecord> | undefined>;
  /**
   * Replaces the record if it still has `version` (`0` if there was no record). Returns the new record. The write checks no fencing epoch,
   * because the version check detects concurrent changes.
   * @throws CkeError StoreConflict when the record has changed since it was read
   */
  put(cluster: string, record: EncryptionRecord, guard: { version: string }): Promise<Stored<EncryptionRecord>>;
}

const cipherSchema = z.custom<Cipher>((value) => typeof value === 'string' && isCipher(value));

export const encryptionSchema: z.ZodType<EncryptionRecord> = z.object({
  generation: z.int().nonnegative(),
  settled: z.array(cipherSchema).min(1),
  change: z
    .object({
      stage: z.enum(keyChangeStages),
      to: cipherSchema,
      by: z.string(),
      since: z.iso.datetime(),
      progress: z.object({ done: z.int(), of: z.int() }).exactOptional(),
    })
    .exactOptional(),
});

export function storeEncryption(connection: StoreConnection): EncryptionRecords {
  const get = (cluster: string) => readValue(connection, clusterKeys(cluster).encryption, encryptionSchema);
  return {
    get,
    async put(cluster, record, { version }) {
      const key = clusterKeys(cluster).encryption;
      const text = JSON.stringify(record);
      const committed = await commit(connection, [unchanged(key, version)], [putText(key, text)]);
      const found = await get(cluster);
      if (found !== undefined && (committed || JSON.stringify(found.value) === text)) return found;
      throw new CkeError({
        code: 'StoreConflict',
        message: `${cluster}: the encryption record was changed by somebody else in the meantime`,
        want: 'one change at a time; the next attempt reads the record again',
        remedy: 'retry',
      });
    },
  };
}

import { z } from 'zod';
import type { BackupRecord } from '../../cluster/etcd/backup.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';
import { readValue } from './value.ts';

/** Records of a cluster's etcd snapshots, and of the latest backup attempt. */
export interface BackupRecords {
  /** Returns the cluster's backup record. Its list of retained snapshots (`kept`) is empty if no snapshot was ever taken. */
  get(cluster: string): Promise<BackupRecord>;
  /** Updates the record. @throws CkeError StoreConflict if every attempt conflicts with a concurrent update */
  change(cluster: string, change: (record: BackupRecord) => BackupRecord): Promise<void>;
}

const text = z.string();
const at = z.iso.datetime();
const backupsSchema: z.ZodType<BackupRecord> = z.object({
  kept: z.array(z.object({ at, clusterId: text, revision: text, bytes: z.int(), place: text })),
  failed: z.object({ at, because: text }).exactOptional(),
  undeleted: text.exactOptional(),
  counted: z.object({ place: text, keys: z.record(text, z.int()) }).exactOptional(),
  drill: z
    .discriminatedUnion('outcome', [
      z.object({ outcome: z.literal('passed'), at, place: text, keys: z.int(), uncompared: text.exactOptional() }),
      z.object({ outcome: z.enum(['failed', 'skipped']), at, because: text, passedAt: at.exactOptional() }),
    ])
    .exactOptional(),
});

/** Maximum number of attempts. A change is retried on conflicts, since several backups may end at the same time. */
const maxAttempts = 5;

export function storeBackups(connection: StoreConnection): BackupRecords {
  const read = (cluster: string) => readValue(connection, clusterKeys(cluster).backups, backupsSchema);
  return {
    get: async (cluster) => (await read(cluster))?.value ?? { kept: [] },
    async change(cluster, change) {
      const key = clusterKeys(cluster).backups;
      for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
        const { value = { kept: [] }, version = '0' } = (await read(cluster)) ?? {};
        const changed = JSON.stringify(change(value));
        const committed = await connection.commit((client) =>
          client.if(key, 'Mod', '==', version).then(client.put(key).value(changed)),
        );
        if (committed) return;
      }
      throw new CkeError({
        code: 'StoreConflict',
        message: `${cluster}: updating the list of backups conflicted with another update ${maxAttempts} times in a row`,
        want: 'one change at a time; the next attempt reads the record again',
        remedy: 'retry',
      });
    },
  };
}

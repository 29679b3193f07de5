import { z } from 'zod';
import type { BackupRecord } from '../../cluster/backups/backup.ts';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { updateRecord } from '../store/transaction.ts';
import { readValue } from '../store/value.ts';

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

export function storeBackups(connection: StoreConnection): BackupRecords {
  return {
    get: async (cluster) =>
      (await readValue(connection, clusterKeys(cluster).backups, backupsSchema))?.value ?? { kept: [] },
    async change(cluster, change) {
      const record = { key: clusterKeys(cluster).backups, schema: backupsSchema };
      await updateRecord(connection, record, (stored) => change(stored ?? { kept: [] }));
    },
  };
}

import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from './connection.ts';
import { notDestroyed } from '../nodes/destruction-store.ts';
import { clusterKeys } from './keys.ts';
import { nextEpoch } from './next-epoch.ts';
import { commit, updateRecord, type Guard, type Write } from './transaction.ts';
import { readValue } from './value.ts';

/** The fencing epoch of a cluster. Only the operation with the highest epoch may act on the cluster's nodes (E-02, E-03). */
export interface Epochs {
  /**
   * Acquires the next epoch. From then on every operation with an older epoch is refused.
   * @throws CkeError StoreConflict, StoreUnavailable; ClusterDestroyed for a cluster that is being destroyed or has been destroyed
   */
  acquire(cluster: string): Promise<number>;
  /** The current epoch, or 0 if none was ever acquired. */
  current(cluster: string): Promise<number>;
  /** @throws CkeError Fenced when a newer operation has taken over */
  assertCurrent(cluster: string, epoch: number): Promise<void>;
}

const epochSchema = z.int().nonnegative();

const readEpoch = async (connection: StoreConnection, cluster: string): Promise<number | undefined> =>
  (await readValue(connection, clusterKeys(cluster).epoch, epochSchema))?.value;

export function storeEpochs(connection: StoreConnection, now: () => Date): Epochs {
  const current = async (cluster: string) => (await readEpoch(connection, cluster)) ?? 0;
  return {
    async acquire(cluster) {
      const record = { key: clusterKeys(cluster).epoch, schema: epochSchema, guard: notDestroyed(connection, cluster) };
      return (await updateRecord(connection, record, (last) => nextEpoch(last, now()))).after;
    },
    current,
    async assertCurrent(cluster, epoch) {
      const found = await current(cluster);
      if (found !== epoch) throw fencedError(cluster, epoch, found);
    },
  };
}

/** Allows a write only while `epoch` is the current one (E-03). Its error is CkeError Fenced. */
export function underEpoch(connection: StoreConnection, cluster: string, epoch: number): Guard {
  return {
    condition: [clusterKeys(cluster).epoch, 'Value', '==', String(epoch)],
    async assert() {
      const found = await readEpoch(connection, cluster);
      if (found !== epoch) throw fencedError(cluster, epoch, found ?? 0);
    },
  };
}

/** Makes all the writes or none, whatever the keys held before. @throws CkeError Fenced when the epoch is not the current one */
export async function fencedWrite(
  connection: StoreConnection,
  { cluster, epoch }: { cluster: string; epoch: number },
  writes: Write[],
): Promise<void> {
  const done = await commit(connection, [underEpoch(connection, cluster, epoch).condition], writes);
  if (!done) throw fencedError(cluster, epoch, (await readEpoch(connection, cluster)) ?? 0);
}

export function fencedError(cluster: string, epoch: number, found: number): CkeError {
  return new CkeError({
    code: 'Fenced',
    message: `${cluster}: a newer operation has taken over, so this operation stops`,
    got: `epoch ${epoch}`,
    want: `epoch ${found}`,
    remedy: 'never',
  });
}

import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from './connection.ts';
import { clusterDestroyedError, readDestruction } from './destructions.ts';
import { clusterKeys } from './keys.ts';
import { nextEpoch } from './next-epoch.ts';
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
const maxAttempts = 5;

export function storeEpochs(connection: StoreConnection, now: () => Date): Epochs {
  const read = (cluster: string) => readValue(connection, clusterKeys(cluster).epoch, epochSchema);
  const current = async (cluster: string) => (await read(cluster))?.value ?? 0;
  return {
    async acquire(cluster) {
      const key = clusterKeys(cluster).epoch;
      for (let attempt = 0; attempt < maxAttempts; attempt++) {
        const found = await read(cluster);
        const next = nextEpoch(found?.value, now());
        const done = await connection.commit((client) =>
          client
            .if(key, 'Mod', '==', found?.version ?? 0)
            .and(clusterKeys(cluster).destruction, 'Create', '==', 0)
            .then(client.put(key).value(String(next))),
        );
        if (done) return next;
        const destruction = await readDestruction(connection, cluster);
        if (destruction !== undefined) throw clusterDestroyedError(cluster, destruction.value);
      }
      throw new CkeError({
        code: 'StoreConflict',
        message: `${cluster}: other operations keep taking over this cluster concurrently`,
        got: `${maxAttempts} attempts, all of which conflicted with another operation`,
        remedy: 'retry',
      });
    },
    current,
    async assertCurrent(cluster, epoch) {
      const found = await current(cluster);
      if (found !== epoch) throw fencedError(cluster, epoch, found);
    },
  };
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

import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeLease } from '../../cluster/observation.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';
import { createRecord, deleteRecord } from './transaction.ts';
import { readValue } from './value.ts';

/** A lease pauses a single node: reconcile starts nothing on that node until the lease is released. */
export interface Leases {
  get(cluster: string, node: string): Promise<NodeLease | undefined>;
  /**
   * Takes the lease of a node, by compare-and-swap. Succeeds if the same holder already has the lease.
   * @throws CkeError StoreConflict if somebody else holds the lease; the error names the holder
   */
  grant(cluster: string, node: string, request: Omit<NodeLease, 'at'>): Promise<NodeLease>;
  /** Returns the lease that was deleted; undefined if there was none. */
  release(cluster: string, node: string): Promise<NodeLease | undefined>;
}

export const leaseSchema = z.object({
  holder: z.string().min(1),
  kind: z.literal('runtime-change').exactOptional(),
  because: z.string(),
  at: z.iso.datetime(),
});

export function storeLeases(connection: StoreConnection, now: () => Date): Leases {
  const get = async (cluster: string, node: string) =>
    (await readValue(connection, clusterKeys(cluster).lease(node), leaseSchema))?.value;
  return {
    get,
    async grant(cluster, node, { holder, kind, because }) {
      const key = clusterKeys(cluster).lease(node);
      const lease = { holder, ...(kind && { kind }), because, at: now().toISOString() };
      const existing = await createRecord(connection, { key, schema: leaseSchema }, lease);
      if (existing?.holder === holder) return existing;
      throw new CkeError({
        code: 'StoreConflict',
        message: `${node} is paused by ${existing?.holder ?? 'somebody else'}`,
        node,
        ...(existing && { got: `since ${existing.at}: ${existing.because}` }),
        fix: `cke-client resume --node ${node}, once the work on the node is finished`,
        remedy: 'never',
      });
    },
    async release(cluster, node) {
      const existing = await get(cluster, node);
      await deleteRecord(connection, clusterKeys(cluster).lease(node));
      return existing;
    },
  };
}

import { z } from 'zod';
import type { ReissueOrder } from '../../cluster/certificates/expiry.ts';
import { CkeError } from '../../cluster/errors.ts';
import { reissueOrderSchema } from '../certificate-schemas.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys } from './keys.ts';
import { readValue } from './value.ts';

/** Stores people's requests ("orders") to renew certificates. A completed order stays recorded, but has no further effect. */
export interface ReissueOrderStore {
  /** All recorded orders. */
  list(cluster: string): Promise<ReissueOrder[]>;
  /**
   * Records an order, unless an order with the same id exists. Deletes earlier orders whose certificates are all covered by the new order.
   * @returns the order's generation; matching certificates with a lower generation are renewed
   */
  add(cluster: string, order: Omit<ReissueOrder, 'generation'>): Promise<number>;
}

const maxAttempts = 10;

export function storeReissueOrders(connection: StoreConnection): ReissueOrderStore {
  const read = (cluster: string) => readValue(connection, clusterKeys(cluster).rotations, z.array(reissueOrderSchema));
  return {
    list: async (cluster) => (await read(cluster))?.value ?? [],
    async add(cluster, order) {
      const key = clusterKeys(cluster).rotations;
      for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
        const found = await read(cluster);
        const orders = found?.value ?? [];
        const sameOrder = orders.find(({ id }) => id === order.id);
        if (sameOrder) return sameOrder.generation;
        const generation = Math.max(1, ...orders.map((one) => one.generation)) + 1;
        const next = [...orders.filter((one) => !covers(order, one)), { ...order, generation }];
        const done = await connection.commit((client) =>
          client.if(key, 'Mod', '==', found?.version ?? '0').then(client.put(key).value(JSON.stringify(next))),
        );
        if (done) return generation;
      }
      throw new CkeError({
        code: 'StoreConflict',
        message: `${cluster}: too many concurrent requests to rotate certificates`,
        remedy: 'retry',
      });
    },
  };
}

type Scope = Pick<ReissueOrder, 'kind' | 'node'>;

const covers = (wide: Scope, narrow: Scope): boolean =>
  (wide.kind ?? narrow.kind) === narrow.kind && (wide.node ?? narrow.node) === narrow.node;

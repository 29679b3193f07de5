import { z } from 'zod';
import type { ReissueOrder } from '../../cluster/certificates/expiry.ts';
import { reissueOrderSchema } from './certificate-schemas.ts';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { updateRecord } from '../store/transaction.ts';
import { readValue } from '../store/value.ts';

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

const schema = z.array(reissueOrderSchema);

export function storeReissueOrders(connection: StoreConnection): ReissueOrderStore {
  return {
    list: async (cluster) => (await readValue(connection, clusterKeys(cluster).rotations, schema))?.value ?? [],
    async add(cluster, order) {
      const sameIn = (orders: readonly ReissueOrder[]) => orders.find(({ id }) => id === order.id);
      const record = { key: clusterKeys(cluster).rotations, schema };
      const { before = [] } = await updateRecord(connection, record, (orders = []) =>
        sameIn(orders)
          ? orders
          : [...orders.filter((one) => !covers(order, one)), { ...order, generation: nextGeneration(orders) }],
      );
      return sameIn(before)?.generation ?? nextGeneration(before);
    },
  };
}

const nextGeneration = (orders: readonly ReissueOrder[]): number =>
  Math.max(1, ...orders.map((one) => one.generation)) + 1;

type Scope = Pick<ReissueOrder, 'kind' | 'node'>;

const covers = (wide: Scope, narrow: Scope): boolean =>
  (wide.kind ?? narrow.kind) === narrow.kind && (wide.node ?? narrow.node) === narrow.node;

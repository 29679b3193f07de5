import { z } from 'zod';
import type { RepairRecord, RepairWish } from '../../cluster/observation.ts';
import { isSameRepair } from '../../cluster/repair.ts';
import type { StoreConnection } from './connection.ts';
import type { Epochs } from './epoch.ts';
import { clusterKeys } from './keys.ts';
import { storePauses, type Pause } from './pause.ts';
import { postponementSchema, withoutDelay } from './postponement.ts';
import { readValue, readValues } from './value.ts';

/** The repair queue, with one entry per machine address. Entries of finished repairs stay until a person deletes them. */
export interface Repairs {
  get(cluster: string, address: string): Promise<RepairRecord | undefined>;
  /**
   * Adds an entry. If the machine has an unfinished entry, keeps that entry, and ends its postponement if it is for the same repair.
   * Returns the recorded entry.
   */
  ask(cluster: string, wish: RepairWish): Promise<RepairRecord>;
  /**
   * Adds entries for an inventory. Skips machines that have an entry, even if their repair is over. Adds nothing if the queue would then
   * have more than `most` entries (`constraints.maximum_repair_queue_entries`).
   * @returns addresses of the machines that were added, and by how many entries the limit would have been exceeded
   */
  askForInventory(
    cluster: string,
    wishes: (RepairWish & { source: 'inventory' })[],
    limit: { most: number },
  ): Promise<{ added: string[]; tooMany: number }>;
  /** Cancels an unfinished repair. Returns its entry; undefined if there was none. */
  cancel(cluster: string, address: string, by: string): Promise<RepairRecord | undefined>;
  /** Deletes the entry of a finished repair, and returns it; undefined if there was none. */
  delete(cluster: string, address: string): Promise<RepairRecord | undefined>;
  /**
   * Updates an entry with the result of `change`, unless the repair is over or `change` returns undefined. Retried on conflicts, so that no
   * other change is lost.
   * @returns what was written; undefined when nothing was
   */
  change(
    cluster: string,
    address: string,
    change: (record: RepairRecord) => RepairRecord | undefined,
    guard: { epoch: number },
  ): Promise<RepairRecord | undefined>;
  /** Records a pause, unless one exists. Returns the pause that is in force. */
  pause(cluster: string, pause: { by: string; because: string }): Promise<Pause>;
  resume(cluster: string): Promise<void>;
}

const time = z.iso.datetime();

export const storedRepairSchema = z.object({
  address: z.string().min(1),
  machineType: z.string(),
  operation: z.string(),
  serial: z.string().exactOptional(),
  by: z.string(),
  source: z.enum(['person', 'inventory']),
  at: time,
  step: z.int().nonnegative(),
  command: z.object({ at: time, endedAt: time.exactOptional() }).exactOptional(),
  repeated: z.literal('step').exactOptional(),
  unhealthyAt: time.exactOptional(),
  postponed: postponementSchema.exactOptional(),
  over: z
    .object({ result: z.enum(['succeeded', 'failed', 'cancelled']), at: time, because: z.string() })
    .exactOptional(),
});

export function storeRepairs(connection: StoreConnection, epochs: Epochs, now: () => Date): Repairs {
  const read = (cluster: string, address: string) =>
    readValue(connection, clusterKeys(cluster).repair(address), storedRepairSchema);
  const get = async (cluster: string, address: string) => (await read(cluster, address))?.value;

  /** Compare and swap, retried on conflicts. Writes by people and inventories pass no epoch. */
  const swap = async (
    { cluster, address, epoch }: { cluster: string; address: string; epoch?: number },
    next: (standing: RepairRecord | undefined) => RepairRecord | 'delete' | undefined,
  ): Promise<RepairRecord | undefined> => {
    const keys = clusterKeys(cluster);
    const key = keys.repair(address);
    for (;;) {
      const found = await read(cluster, address);
      const wanted = next(found?.value);
      if (wanted === undefined) return undefined;
      const done = await connection.commit((client) => {
        const unchanged = client.if(key, 'Mod', '==', found?.version ?? 0);
        const guarded = epoch === undefined ? unchanged : unchanged.and(keys.epoch, 'Value', '==', String(epoch));
        return guarded.then(
          wanted === 'delete' ? client.delete().key(key) : client.put(key).value(JSON.stringify(wanted)),
        );
      });
      if (done) return wanted === 'delete' ? found?.value : wanted;
      if (epoch !== undefined) await epochs.assertCurrent(cluster, epoch);
    }
  };

  const fresh = (wish: RepairWish): RepairRecord => ({ ...wish, at: now().toISOString(), step: 0 });
  const pauses = storePauses(connection, now, (cluster) => clusterKeys(cluster).repairPause);
  return {
    get,
    async ask(cluster, wish) {
      const place = { cluster, address: wish.address };
      const written = await swap(place, (standing) => {
        if (standing === undefined || standing.over) return fresh(wish);
        return isSameRepair(standing, wish) ? withoutDelay(standing, now()) : undefined;
      });
      return written ?? (await get(cluster, wish.address)) ?? fresh(wish);
    },
    async askForInventory(cluster, wishes, { most }) {
      const standing = await readValues(connection, clusterKeys(cluster).repair('-').slice(0, -1), storedRepairSchema);
      const missing = wishes.filter(({ address }) => !standing.has(address));
      const tooMany = Math.max(0, standing.size + missing.length - most);
      if (missing.length === 0 || tooMany > 0) return { added: [], tooMany: missing.length === 0 ? 0 : tooMany };
      const added: string[] = [];
      for (const wish of missing) {
        const place = { cluster, address: wish.address };
        const written = await swap(place, (known) => (known === undefined ? fresh(wish) : undefined));
        if (written) added.push(wish.address);
      }
      return { added, tooMany: 0 };
    },
    cancel: (cluster, address, by) =>
      swap({ cluster, address }, (standing) => {
        if (standing === undefined || standing.over) return undefined;
        return { ...standing, over: { result: 'cancelled', at: now().toISOString(), because: `${by} cancelled it` } };
      }),
    delete: (cluster, address) =>
      swap({ cluster, address }, (standing) => (standing?.over === undefined ? undefined : 'delete')),
    change: (cluster, address, change, { epoch }) =>
      swap({ cluster, address, epoch }, (standing) =>
        standing === undefined || standing.over ? undefined : change(standing),
      ),
    pause: (cluster, pause) => pauses.set(cluster, pause),
    resume: (cluster) => pauses.clear(cluster),
  };
}

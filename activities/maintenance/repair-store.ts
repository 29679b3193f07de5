import { z } from 'zod';
import type { RepairRecord, RepairRequest } from '../../cluster/observation.ts';
import { isSameRepair } from '../../cluster/maintenance/repair.ts';
import type { StoreConnection } from '../store/connection.ts';
import { underEpoch } from '../store/epoch.ts';
import { clusterKeys } from '../store/keys.ts';
import { storePauses, type Pause } from '../store/pause.ts';
import { postponementSchema, withPostponementEnded } from './postponement-schema.ts';
import { updateRecord, type RecordKey } from '../store/transaction.ts';
import { readValue, readValues } from '../store/value.ts';

/** The repair queue, with one entry per machine address. Entries of finished repairs stay until a person deletes them. */
export interface Repairs {
  get(cluster: string, address: string): Promise<RepairRecord | undefined>;
  /**
   * Queues a repair, unless the machine has an unfinished entry. If the unfinished entry is for the same repair and is postponed, the
   * postponement ends. Returns the stored entry.
   */
  enqueue(cluster: string, request: RepairRequest): Promise<RepairRecord>;
  /**
   * Adds the repairs that an inventory requests. Skips machines that already have an entry, even a finished one. Adds nothing if the queue
   * would then have more than `limit.most` entries (`constraints.maximum_repair_queue_entries`).
   * @returns `added`, the addresses of the added machines, and `tooMany`, by how many entries the limit would have been exceeded
   */
  enqueueFromInventory(
    cluster: string,
    requests: (RepairRequest & { source: 'inventory' })[],
    limit: { most: number },
  ): Promise<{ added: string[]; tooMany: number }>;
  /** Cancels an unfinished repair. Returns its entry; undefined if there was none. */
  cancel(cluster: string, address: string, by: string): Promise<RepairRecord | undefined>;
  /** Deletes the entry of a finished repair, and returns it; undefined if there was none. */
  delete(cluster: string, address: string): Promise<RepairRecord | undefined>;
  /**
   * Updates an entry with the result of `change`, unless the repair is over or `change` returns undefined. Retries on conflicts, so that
   * no other change is lost.
   * @returns the written entry, or undefined if nothing was written
   */
  change(
    cluster: string,
    address: string,
    change: (record: RepairRecord) => RepairRecord | undefined,
    guard: { epoch: number },
  ): Promise<RepairRecord | undefined>;
  /** Pauses the repair queue, unless it is already paused. Returns the pause that is in force. */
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

export function storeRepairs(connection: StoreConnection, now: () => Date): Repairs {
  const entryOf = (cluster: string, address: string) => ({
    key: clusterKeys(cluster).repair(address),
    schema: storedRepairSchema,
  });
  /** Returns the written entry; undefined if there is no unfinished repair, or if `change` returns undefined. */
  const changeUnfinished = async (
    entry: RecordKey<RepairRecord>,
    change: (record: RepairRecord) => RepairRecord | undefined,
  ): Promise<RepairRecord | undefined> => {
    const { before, after } = await updateRecord(connection, entry, (stored) => {
      const next = stored === undefined || stored.over ? undefined : change(stored);
      // A copy is written even if `change` returns its argument, so that the epoch is checked.
      return next === undefined ? stored : { ...next };
    });
    return after === before ? undefined : after;
  };
  const newEntry = (request: RepairRequest): RepairRecord => ({ ...request, at: now().toISOString(), step: 0 });
  const pauses = storePauses(connection, now, (cluster) => clusterKeys(cluster).repairPause);
  return {
    get: async (cluster, address) =>
      (await readValue(connection, clusterKeys(cluster).repair(address), storedRepairSchema))?.value,
    async enqueue(cluster, request) {
      const { after } = await updateRecord(connection, entryOf(cluster, request.address), (stored) => {
        if (stored === undefined || stored.over) return newEntry(request);
        return isSameRepair(stored, request) ? withPostponementEnded(stored, now()) : stored;
      });
      return after;
    },
    async enqueueFromInventory(cluster, requests, { most }) {
      const existing = await readValues(connection, clusterKeys(cluster).repair('-').slice(0, -1), storedRepairSchema);
      const missing = requests.filter(({ address }) => !existing.has(address));
      const tooMany = Math.max(0, existing.size + missing.length - most);
      if (missing.length === 0 || tooMany > 0) return { added: [], tooMany: missing.length === 0 ? 0 : tooMany };
      const added: string[] = [];
      for (const request of missing) {
        const entry = entryOf(cluster, request.address);
        const { before } = await updateRecord(connection, entry, (stored) => stored ?? newEntry(request));
        if (before === undefined) added.push(request.address);
      }
      return { added, tooMany: 0 };
    },
    cancel: (cluster, address, by) =>
      changeUnfinished(entryOf(cluster, address), (stored) => ({
        ...stored,
        over: { result: 'cancelled', at: now().toISOString(), because: `${by} cancelled it` },
      })),
    async delete(cluster, address) {
      const { before } = await updateRecord(connection, entryOf(cluster, address), (stored) =>
        stored?.over ? undefined : stored,
      );
      return before?.over && before;
    },
    change: (cluster, address, change, { epoch }) =>
      changeUnfinished({ ...entryOf(cluster, address), guard: underEpoch(connection, cluster, epoch) }, change),
    pause: (cluster, pause) => pauses.set(cluster, pause),
    resume: (cluster) => pauses.clear(cluster),
  };
}

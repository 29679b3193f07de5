import { z } from 'zod';
import type { RebootRecord } from '../../cluster/observation.ts';
import type { StoreConnection } from '../store/connection.ts';
import { underEpoch } from '../store/epoch.ts';
import { clusterKeys } from '../store/keys.ts';
import { storePauses, type Pause } from '../store/pause.ts';
import { postponementSchema, withPostponementEnded } from './postponement-schema.ts';
import { deleteRecord, updateRecord } from '../store/transaction.ts';
import { readValue } from '../store/value.ts';

/** The reboot queue. Steps only update existing entries, so that a cancelled reboot stays cancelled. */
export interface Reboots {
  get(cluster: string, node: string): Promise<RebootRecord | undefined>;
  /** Queues a reboot, and returns the stored entry. If the node is already queued, keeps its entry and ends any postponement. */
  enqueue(cluster: string, node: string, by: string): Promise<RebootRecord>;
  /** Removes an entry, and returns it; undefined if there was none. */
  cancel(cluster: string, node: string): Promise<RebootRecord | undefined>;
  /**
   * Replaces an entry. Returns `taken back`, and writes nothing, if the reboot was cancelled.
   * @throws CkeError Fenced when the epoch is not the current one
   */
  update(
    cluster: string,
    node: string,
    record: RebootRecord,
    guard: { epoch: number },
  ): Promise<'written' | 'taken back'>;
  /** Removes the entry of a finished reboot. @throws CkeError Fenced when the epoch is not the current one */
  conclude(cluster: string, node: string, guard: { epoch: number }): Promise<void>;
  /** Pauses the reboot queue, unless it is already paused. Returns the pause that is in force. */
  pause(cluster: string, pause: { by: string; because: string }): Promise<Pause>;
  resume(cluster: string): Promise<void>;
}

const timeAndBootIdSchema = z.object({ at: z.iso.datetime(), bootId: z.string() });

export const storedRebootSchema = z.object({
  by: z.string(),
  at: z.iso.datetime(),
  begun: timeAndBootIdSchema.extend({ askedAt: z.iso.datetime().exactOptional() }).exactOptional(),
  postponed: postponementSchema.extend({ told: timeAndBootIdSchema.exactOptional() }).exactOptional(),
});

export function storeReboots(connection: StoreConnection, now: () => Date): Reboots {
  const entryOf = (cluster: string, node: string) => ({
    key: clusterKeys(cluster).reboot(node),
    schema: storedRebootSchema,
  });
  const get = async (cluster: string, node: string) =>
    (await readValue(connection, clusterKeys(cluster).reboot(node), storedRebootSchema))?.value;
  /** Writes the node's entry, or deletes the entry if `record` is undefined. Returns `taken back` if the reboot was cancelled. */
  const write = async (
    cluster: string,
    node: string,
    epoch: number,
    record: RebootRecord | undefined,
  ): Promise<'written' | 'taken back'> => {
    const entry = { ...entryOf(cluster, node), guard: underEpoch(connection, cluster, epoch) };
    const { before } = await updateRecord(connection, entry, (stored) => stored && record);
    return before === undefined ? 'taken back' : 'written';
  };
  const pauses = storePauses(connection, now, (cluster) => clusterKeys(cluster).rebootPause);
  return {
    get,
    async enqueue(cluster, node, by) {
      const { after } = await updateRecord(connection, entryOf(cluster, node), (stored) =>
        stored === undefined ? { by, at: now().toISOString() } : withPostponementEnded(stored, now()),
      );
      return after;
    },
    async cancel(cluster, node) {
      const existing = await get(cluster, node);
      await deleteRecord(connection, clusterKeys(cluster).reboot(node));
      return existing;
    },
    update: (cluster, node, record, { epoch }) => write(cluster, node, epoch, record),
    conclude: async (cluster, node, { epoch }) => void (await write(cluster, node, epoch, undefined)),
    pause: (cluster, pause) => pauses.set(cluster, pause),
    resume: (cluster) => pauses.clear(cluster),
  };
}

import { z } from 'zod';
import type { RebootRecord } from '../../cluster/observation.ts';
import type { StoreConnection } from './connection.ts';
import { fencedError, type Epochs } from './epoch.ts';
import { clusterKeys } from './keys.ts';
import { storePauses, type Pause } from './pause.ts';
import { postponementSchema, withPostponementEnded } from './postponement.ts';
import { readValue } from './value.ts';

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

export function storeReboots(connection: StoreConnection, epochs: Epochs, now: () => Date): Reboots {
  const get = async (cluster: string, node: string) =>
    (await readValue(connection, clusterKeys(cluster).reboot(node), storedRebootSchema))?.value;
  /** Writes the node's entry, or deletes the entry if `record` is undefined. Returns `taken back` if the reboot was cancelled. */
  const write = async (
    cluster: string,
    node: string,
    epoch: number,
    record: RebootRecord | undefined,
  ): Promise<'written' | 'taken back'> => {
    const keys = clusterKeys(cluster);
    const key = keys.reboot(node);
    const done = await connection.commit((client) =>
      client
        .if(keys.epoch, 'Value', '==', String(epoch))
        .and(key, 'Create', '!=', 0)
        .then(record === undefined ? client.delete().key(key) : client.put(key).value(JSON.stringify(record))),
    );
    if (done) return 'written';
    if ((await get(cluster, node)) === undefined) return 'taken back';
    throw fencedError(cluster, epoch, await epochs.current(cluster));
  };
  const pauses = storePauses(connection, now, (cluster) => clusterKeys(cluster).rebootPause);
  return {
    get,
    async enqueue(cluster, node, by) {
      const key = clusterKeys(cluster).reboot(node);
      for (;;) {
        const found = await readValue(connection, key, storedRebootSchema);
        const wanted =
          found === undefined ? { by, at: now().toISOString() } : withPostponementEnded(found.value, now());
        if (wanted === found?.value) return wanted;
        const done = await connection.commit((client) =>
          client.if(key, 'Mod', '==', found?.version ?? 0).then(client.put(key).value(JSON.stringify(wanted))),
        );
        if (done) return wanted;
      }
    },
    async cancel(cluster, node) {
      const existing = await get(cluster, node);
      const key = clusterKeys(cluster).reboot(node);
      await connection.commit((client) => client.if(key, 'Create', '!=', 0).then(client.delete().key(key)));
      return existing;
    },
    update: (cluster, node, record, { epoch }) => write(cluster, node, epoch, record),
    conclude: async (cluster, node, { epoch }) => void (await write(cluster, node, epoch, undefined)),
    pause: (cluster, pause) => pauses.set(cluster, pause),
    resume: (cluster) => pauses.clear(cluster),
  };
}

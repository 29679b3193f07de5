/**
 * Conditional writes to the management etcd. `updateRecord` changes one record. `commit` is for what it can't do: a write to several keys
 * at once, or a write that must not be repeated because the caller chose it for one version of a record.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Etcd3, IOperation } from 'etcd3';
import type { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from './connection.ts';
import { readValue } from './value.ts';

/** A comparison that etcd makes in the same transaction as the writes. */
export type Condition = Parameters<Etcd3['if']>;

/** The key still has the version that was read. Without a version, the key is still missing. */
export const unchanged = (key: string, version = '0'): Condition => [key, 'Mod', '==', version];

/** A condition on another key, such as the fencing epoch. Trying again does not help once it is false. */
export interface Guard {
  condition: Condition;
  /** Throws the error that says why the condition is false. Returns if it is true. */
  assert(): Promise<void>;
}

export type Write =
  | { kind: 'put'; key: string; text: string }
  | { kind: 'delete' | 'delete prefix'; key: string }
  | { kind: 'delete range'; key: string; end: string };

export const putText = (key: string, text: string): Write => ({ kind: 'put', key, text });
export const putJson = (key: string, value: unknown): Write => putText(key, JSON.stringify(value));
export const deleteKey = (key: string): Write => ({ kind: 'delete', key });
export const deletePrefix = (key: string): Write => ({ kind: 'delete prefix', key });

/**
 * Makes all the writes if all the conditions hold, and otherwise none. Sends the transaction once.
 * @returns whether the writes were made
 * @throws CkeError StoreUnavailable when the outcome is unknown; InvalidRequest when the person's role does not allow a write
 */
export async function commit(
  connection: StoreConnection,
  [first, ...others]: [Condition, ...Condition[]],
  writes: Write[],
): Promise<boolean> {
  const { succeeded } = await connection.write((client) => {
    const transaction = client.if(...first);
    for (const condition of others) transaction.and(...condition);
    return transaction.then(...writes.map((write) => operationOf(client, write))).commit();
  });
  return succeeded;
}

function operationOf(client: Etcd3, write: Write): IOperation {
  switch (write.kind) {
    case 'put':
      return client.put(write.key).value(write.text);
    case 'delete':
      return client.delete().key(write.key);
    case 'delete prefix':
      return client.delete().prefix(write.key);
    case 'delete range':
      return client.delete().range(client.range({ start: write.key, end: write.end }));
  }
}

/** An attempt fails only if another writer succeeded, so this many concurrent updates of a record always succeed. */
export const maxAttempts = 20;

/** The random pause after a conflict is at most this long, times the number of attempts so far. It spreads the writers out. */
const pauseMilliseconds = 10;

/**
 * Runs `attempt`, which reads and then commits, until it meets no conflict. An error is never retried, since the write may have been made.
 * @throws CkeError StoreConflict after `maxAttempts` conflicts; the error names `key`
 */
export async function retryOnConflict<T extends object>(
  key: string,
  attempt: () => Promise<T | 'conflict'>,
): Promise<T> {
  for (let attempts = 1; attempts <= maxAttempts; attempts += 1) {
    const result = await attempt();
    if (result !== 'conflict') return result;
    await sleep(Math.random() * pauseMilliseconds * attempts);
  }
  throw new CkeError({
    code: 'StoreConflict',
    message: `updating ${key} in the management etcd conflicted with another update ${maxAttempts} times in a row`,
    want: 'one change at a time; the next attempt reads the record again',
    remedy: 'retry',
  });
}

/** Where a record is stored, and what it looks like. */
export interface RecordKey<T> {
  key: string;
  schema: z.ZodType<T>;
  /** Must hold for the record to be written. */
  guard?: Guard | undefined;
}

/**
 * Changes a record by compare-and-swap, so that no concurrent change is lost. `change` gets the stored record, and runs again after a
 * conflict. It returns a new record to store, its argument to write nothing, or undefined to delete the record.
 * @throws CkeError StoreConflict, StoreUnavailable; the error of `guard`, if there is something to write; whatever `change` throws
 */
export function updateRecord<T, After extends T | undefined>(
  connection: StoreConnection,
  { key, schema, guard }: RecordKey<T>,
  change: (stored: T | undefined) => After,
): Promise<{ before: T | undefined; after: After }> {
  return retryOnConflict(key, async () => {
    const found = await readValue(connection, key, schema);
    const before = found?.value;
    const after = change(before);
    if (after === before) return { before, after };
    const write = after === undefined ? deleteKey(key) : putJson(key, after);
    const guarded = guard === undefined ? [] : [guard.condition];
    if (await commit(connection, [unchanged(key, found?.version), ...guarded], [write])) return { before, after };
    await guard?.assert();
    return 'conflict';
  });
}

/**
 * Stores a record unless the key has one, and returns the record that is stored afterwards. Unlike `updateRecord`, it always sends the
 * write, so that a person who may not write is refused whatever is stored.
 */
export async function createRecord<T>(
  connection: StoreConnection,
  { key, schema }: Omit<RecordKey<T>, 'guard'>,
  record: T,
): Promise<T | undefined> {
  await commit(connection, [unchanged(key)], [putJson(key, record)]);
  return (await readValue(connection, key, schema))?.value;
}

/** Deletes a record without reading it, so that even an unreadable record can be deleted. */
export async function deleteRecord(connection: StoreConnection, key: string): Promise<void> {
  await commit(connection, [[key, 'Create', '!=', 0]], [deleteKey(key)]);
}

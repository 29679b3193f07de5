import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerPicker } from './server-picker.ts';
import type { VersionedValue, Store } from './etcd-store.ts';
import { firstValue, type Operation, type Outcome } from './history.ts';

/** A client that runs until it is stopped. It repeatedly reads an object, then changes the object based on the value read. */
export interface Client {
  readonly name: string;
  /** The client picks one of these objects at random for each iteration. */
  readonly objects: readonly string[];
  /** A `register` client replaces the object's value. A `log` client appends to the value. */
  readonly kind: 'register' | 'log';
  readonly servers: ServerPicker<Store>;
  readonly pauseMilliseconds: number;
}

const now = (): number => performance.now();

/**
 * Runs the client until `stop` is aborted, and records each operation in `history`. A server that does not answer is avoided for a
 * while.
 */
export async function runWorkloadClient(client: Client, history: Operation[], stop: AbortSignal): Promise<void> {
  const { name, objects, servers, pauseMilliseconds } = client;
  for (let count = 1; !stop.aborted; count++) {
    const object = objects[Math.floor(Math.random() * objects.length)] ?? '';
    const store = servers.pick();
    try {
      const current = await readOnce(client, { object, store, history });
      if (current) await changeOnce(client, { object, store, history, current, uniqueValue: `${name}-${count}` });
    } catch {
      servers.markFailed(store);
    }
    await sleep(pauseMilliseconds * (0.5 + Math.random()));
  }
}

interface OperationContext {
  readonly object: string;
  readonly store: Store;
  readonly history: Operation[];
}

/** Reads an object and records the answer. Throws if there is no answer. */
export async function readOnce(
  { kind }: Pick<Client, 'kind'>,
  context: OperationContext,
): Promise<VersionedValue | undefined> {
  const { object, store, history } = context;
  const begin = now();
  const current = await store.read(object);
  const end = now();
  if (kind === 'register') history.push({ kind: 'read', object, begin, end, value: current?.value ?? 'nothing' });
  else history.push({ kind: 'log-read', object, begin, end, entries: entriesOf(current) });
  return current;
}

const entriesOf = (current: VersionedValue | undefined): string[] =>
  (current?.value ?? '').split(' ').filter((entry) => entry !== '');

/** Attempts one change and records its outcome. Throws if there is no answer. */
async function changeOnce(
  { kind }: Client,
  context: OperationContext & { current: VersionedValue; uniqueValue: string },
): Promise<void> {
  const { object, store, history, current, uniqueValue } = context;
  const begin = now();
  const recordOutcome = (outcome: Outcome) => {
    const end = now();
    if (kind === 'log') history.push({ kind: 'append', object, begin, end, entry: uniqueValue, outcome });
    else history.push({ kind: 'write', object, begin, end, from: current.value, to: uniqueValue, outcome });
  };
  try {
    recordOutcome(await store.write(object, current, kind === 'log' ? `${current.value} ${uniqueValue}` : uniqueValue));
  } catch (error) {
    recordOutcome('unknown');
    throw error;
  }
}

/** The initial value of an object of the given kind. */
export const initialValueOf = (kind: Client['kind']): string => (kind === 'log' ? '' : firstValue);

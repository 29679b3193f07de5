import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerPicker } from './server-picker.ts';
import type { VersionedValue, Store } from './etcd-store.ts';
import { firstValue, type Operation, type Outcome } from './history.ts';

/** A client that runs until it is stopped. It repeatedly reads an object, then changes the object based on the value read. */
export interface Client {
  readonly name: string;
  /** The client picks one of these objects at random for each iteration. */
  readonly objects: readonly string[];
  readonly kind: 'register' | 'log';
  readonly doors: ServerPicker<Store>;
  readonly pauseMilliseconds: number;
}

const now = (): number => performance.now();

/**
 * Runs the client until `stop` is aborted, and records each operation in `history`. A server that does not answer is avoided for a
 * while.
 */
export async function runWorkloadClient(client: Client, history: Operation[], stop: AbortSignal): Promise<void> {
  const { name, objects, doors, pauseMilliseconds } = client;
  for (let count = 1; !stop.aborted; count++) {
    const object = objects[Math.floor(Math.random() * objects.length)] ?? '';
    const store = doors.pick();
    try {
      const held = await readOnce(client, { object, store, history });
      if (held) await changeOnce(client, { object, store, history, held, mark: `${name}-${count}` });
    } catch {
      doors.shun(store);
    }
    await sleep(pauseMilliseconds * (0.5 + Math.random()));
  }
}

interface Turn {
  readonly object: string;
  readonly store: Store;
  readonly history: Operation[];
}

/** Reads an object and records the answer. Throws if there is no answer. */
export async function readOnce({ kind }: Pick<Client, 'kind'>, turn: Turn): Promise<VersionedValue | undefined> {
  const { object, store, history } = turn;
  const begin = now();
  const held = await store.read(object);
  const end = now();
  if (kind === 'register') history.push({ kind: 'read', object, begin, end, value: held?.value ?? 'nothing' });
  else history.push({ kind: 'log-read', object, begin, end, entries: entriesOf(held) });
  return held;
}

const entriesOf = (held: VersionedValue | undefined): string[] =>
  (held?.value ?? '').split(' ').filter((entry) => entry !== '');

/** Attempts one change and records its outcome. Throws if there is no answer. */
async function changeOnce({ kind }: Client, turn: Turn & { held: VersionedValue; mark: string }): Promise<void> {
  const { object, store, history, held, mark } = turn;
  const begin = now();
  const note = (outcome: Outcome) => {
    const end = now();
    if (kind === 'log') history.push({ kind: 'append', object, begin, end, entry: mark, outcome });
    else history.push({ kind: 'write', object, begin, end, from: held.value, to: mark, outcome });
  };
  try {
    note(await store.write(object, held, kind === 'log' ? `${held.value} ${mark}` : mark));
  } catch (error) {
    note('unknown');
    throw error;
  }
}

/** The initial value of an object of the given kind. */
export const initialValueOf = (kind: Client['kind']): string => (kind === 'log' ? '' : firstValue);

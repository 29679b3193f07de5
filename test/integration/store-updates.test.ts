import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { connectStore, type StoreConnection } from '../../activities/store/connection.ts';
import { underEpoch } from '../../activities/store/epoch.ts';
import { clusterKeys } from '../../activities/store/keys.ts';
import type { Store } from '../../activities/store/store.ts';
import { maxAttempts, updateRecord } from '../../activities/store/transaction.ts';
import { readValue } from '../../activities/store/value.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startTestStore, uniqueClusterName, type TestStore } from '../fixtures/test-store.ts';

const timeoutMs = 30_000;

let testStore: TestStore;
let store: Store;
let connection: StoreConnection;

beforeAll(async () => {
  testStore = await startTestStore({ timeoutMs });
  ({ store } = testStore);
  const { members, credentials } = testStore.etcd;
  connection = connectStore({ endpoints: members.map(({ clientUrl }) => clientUrl), credentials, timeoutMs });
});
afterAll(async () => {
  connection?.close();
  await testStore?.down();
});

const counterOf = (cluster: string) => ({ key: `${clusterKeys(cluster).prefix}counter`, schema: z.int() });
const read = ({ key, schema }: ReturnType<typeof counterOf>) => readValue(connection, key, schema);
const increase = (count = 0) => count + 1;

/** A connection on which `interfere` runs between every read and the write that follows it. */
const interruptedBy = (interfere: () => Promise<unknown>): StoreConnection => ({
  ...connection,
  async write(call) {
    await interfere();
    return connection.write(call);
  },
});

const writers = Array.from({ length: maxAttempts }, (_, index) => index);
const atOnce = <T>(write: (writer: number) => Promise<T>) => Promise.all(writers.map(write));
const ascending = (numbers: number[]) => numbers.toSorted((a, b) => a - b);

describe('updating a record', () => {
  test('creates it, leaves it untouched, and deletes it', async () => {
    const counter = counterOf(uniqueClusterName());
    expect(await updateRecord(connection, counter, increase)).toEqual({ before: undefined, after: 1 });
    const created = await read(counter);
    await updateRecord(connection, counter, (count) => count);
    expect(await read(counter)).toEqual(created);
    expect(await updateRecord(connection, counter, () => undefined)).toEqual({ before: 1, after: undefined });
    expect(await read(counter)).toBeUndefined();
  });

  test('gives up if another writer always comes first, and overwrites none of that writer’s changes', async () => {
    const counter = counterOf(uniqueClusterName());
    const overtaken = interruptedBy(() => updateRecord(connection, counter, increase));
    await expect(updateRecord(overtaken, counter, () => -1)).rejects.toMatchObject({
      complaint: { code: 'StoreConflict', remedy: 'retry' },
    });
    expect((await read(counter))?.value).toBe(maxAttempts);
  });

  test('is refused if a newer operation begins between the read and the write', async () => {
    const cluster = uniqueClusterName();
    const counter = counterOf(cluster);
    const guard = underEpoch(connection, cluster, await store.epochs.acquire(cluster));
    const overtaken = interruptedBy(() => store.epochs.acquire(cluster));
    expect(await codeOf(updateRecord(overtaken, { ...counter, guard }, increase))).toBe('Fenced');
    expect(await read(counter)).toBeUndefined();
  });
});

describe('of many concurrent writers', () => {
  test('each gets an epoch of its own', async () => {
    const cluster = uniqueClusterName();
    expect(new Set(await atOnce(() => store.epochs.acquire(cluster))).size).toBe(writers.length);
  });

  test('each adds its backup', async () => {
    const cluster = uniqueClusterName();
    const backup = { at: '2026-01-01T00:00:00.000Z', clusterId: 'c', revision: '1', place: 'm:/a.db' };
    await atOnce((bytes) => store.backups.change(cluster, ({ kept }) => ({ kept: [...kept, { ...backup, bytes }] })));
    expect(ascending((await store.backups.get(cluster)).kept.map(({ bytes }) => bytes))).toEqual(writers);
  });

  test('each gets the generation that is stored with its request for certificates', async () => {
    const cluster = uniqueClusterName();
    const add = (writer: number) =>
      store.rotations.add(cluster, {
        id: `${writer}`,
        node: `n-${writer}`,
        by: 'alice',
        at: '2026-01-01T00:00:00.000Z',
      });
    const generations = await atOnce(add);
    expect(ascending(generations)).toEqual(writers.map((writer) => writer + 2));
    expect(await atOnce(add), 'a repeated request').toEqual(generations);
  });

  test('each advances a repair', async () => {
    const cluster = uniqueClusterName();
    const epoch = await store.epochs.acquire(cluster);
    const address = '10.0.0.9';
    await store.repairs.enqueue(cluster, { address, machineType: 'a', operation: 'b', by: 'alice', source: 'person' });
    await atOnce(() => store.repairs.change(cluster, address, (one) => ({ ...one, step: one.step + 1 }), { epoch }));
    expect(await store.repairs.get(cluster, address)).toMatchObject({ step: writers.length });
  });

  test('all get the one reboot request that is stored', async () => {
    const cluster = uniqueClusterName();
    const entries = await atOnce((writer) => store.reboots.enqueue(cluster, 'n', `person-${writer}`));
    const stored = await store.reboots.get(cluster, 'n');
    expect(entries).toEqual(writers.map(() => stored));
  });

  test('all get the one approval request that is stored, and only one of them can answer it', async () => {
    const cluster = uniqueClusterName();
    const step = { kind: 'k', target: 'n', from: 'a', to: 'b', revision: 1, because: 'a test', nodes: ['n'] };
    const question = { ...step, fingerprint: 'f', risk: 'approval-policy' as const };
    const requests = await atOnce((writer) =>
      store.approvals.request(cluster, [question], { by: `person-${writer}`, expireAfterHours: 1 }),
    );
    const stored = await store.approvals.list(cluster);
    expect(requests).toEqual(writers.map(() => stored));
    const outcomes = await atOnce((writer) =>
      codeOf(store.approvals.answer(cluster, { fingerprint: 'f', answer: 'approved', by: `person-${writer}` })),
    );
    expect(outcomes.filter((outcome) => outcome !== 'ApprovalRefused')).toEqual(['no error']);
    expect(await store.approvals.list(cluster)).toMatchObject([
      { answer: { by: `person-${outcomes.indexOf('no error')}` } },
    ]);
  });
});

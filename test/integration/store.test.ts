import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { CkeError } from '../../cluster/errors.ts';
import { openEtcdClient } from '../../activities/etcd/client.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import type { IntentChange } from '../../activities/store/watch.ts';
import type { RepairRecord } from '../../cluster/observation.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { uniqueClusterName } from '../fixtures/test-store.ts';

/** Polls get 60 s, because the machine that runs the tests may be busy. */
const longTimeout = { timeout: 60_000 };

let etcd: TestEtcd;
let store: Store;
const open = (endpoints = etcd.members.map(({ clientUrl }) => clientUrl)) =>
  createStore({ endpoints, credentials: etcd.credentials, timeoutMs: 1_500 });

beforeAll(async () => {
  etcd = await startTestEtcd(3);
  store = open();
});
afterAll(async () => {
  store?.close();
  await etcd?.down();
});

describe('declarations', () => {
  test('revisions are numbered 1, 2, 3 per cluster, and each revision can be read', async () => {
    const [a, b] = [uniqueClusterName(), uniqueClusterName()];
    expect(await store.declarations.put(a, 'name: a', { kubernetesVersion, defaults: 1, by: 'alice' })).toBe(1);
    expect(
      await store.declarations.put(a, 'name: a2', { kubernetesVersion, defaults: 1, by: 'bob', expectedRevision: 1 }),
    ).toBe(2);
    expect(
      await store.declarations.put(b, 'name: b', { kubernetesVersion, defaults: 1, by: 'alice', expectedRevision: 0 }),
    ).toBe(1);
    expect(await store.declarations.get(a, 1)).toMatchObject({ revision: 1, text: 'name: a', by: 'alice' });
    expect(await store.declarations.get(a, 'latest')).toMatchObject({ revision: 2, text: 'name: a2', by: 'bob' });
    expect(await store.declarations.get(a, 3)).toBeUndefined();
    expect(await store.declarations.get(uniqueClusterName(), 'latest')).toBeUndefined();
    expect(await store.declarations.clusters()).toEqual(expect.arrayContaining([a, b].sort()));
  });

  test('a change based on an outdated revision is refused, unless the latest revision already has the same text', async () => {
    const cluster = uniqueClusterName();
    await store.declarations.put(cluster, 'one', { kubernetesVersion, defaults: 1, by: 'alice' });
    await store.declarations.put(cluster, 'two', { kubernetesVersion, defaults: 1, by: 'bob', expectedRevision: 1 });
    expect(
      await codeOf(
        store.declarations.put(cluster, 'three', { kubernetesVersion, defaults: 1, by: 'alice', expectedRevision: 1 }),
      ),
    ).toBe('StoreConflict');
    expect(
      await store.declarations.put(cluster, 'two', { kubernetesVersion, defaults: 1, by: 'bob', expectedRevision: 1 }),
    ).toBe(2);
  });

  test('a text larger than etcd’s size limit is stored intact', async () => {
    const cluster = uniqueClusterName();
    const text = '- {address: 10.0.0.1, labels: {räck: "7"}}\n'.repeat(45_000);
    await store.declarations.put(cluster, text, { kubernetesVersion, defaults: 1, by: 'alice' });
    expect((await store.declarations.get(cluster, 'latest'))?.text === text).toBe(true);
  });

  test('exactly one of many concurrent writers of the same revision wins', async () => {
    const cluster = uniqueClusterName();
    const writers = Array.from({ length: 8 }, (_, index) =>
      codeOf(
        store.declarations.put(cluster, `text ${index}`, {
          kubernetesVersion,
          defaults: 1,
          by: 'x',
          expectedRevision: 0,
        }),
      ),
    );
    const outcomes = await Promise.all(writers);
    expect(outcomes.filter((outcome) => outcome === 'no error')).toHaveLength(1);
    expect(outcomes.filter((outcome) => outcome === 'StoreConflict')).toHaveLength(7);
  });

  test('a CA rotation keeps the declaration’s text and versions', async () => {
    const cluster = uniqueClusterName();
    await store.declarations.put(cluster, 'one', { kubernetesVersion: '1.36.8', defaults: 1, by: 'alice' });
    const trust = { kubernetes: { stage: 'settled', issuer: 'new' } } as const;
    expect(await store.declarations.putTrust(cluster, trust, { by: 'bob', expectedRevision: 1 })).toBe(2);
    expect(await store.declarations.get(cluster, 2)).toMatchObject({
      text: 'one',
      kubernetesVersion: '1.36.8',
      defaults: 1,
      etcd: expect.stringMatching(/^v3\.6\./u),
      by: 'bob',
      trust,
    });
  });

  test('only the last 50 revisions are kept', async () => {
    const cluster = uniqueClusterName();
    for (let n = 1; n <= 55; n++)
      await store.declarations.put(cluster, `text ${n}`, { kubernetesVersion, defaults: 1, by: 'x' });
    expect(await store.declarations.get(cluster, 5)).toBeUndefined();
    expect(await store.declarations.get(cluster, 6)).toMatchObject({ text: 'text 6' });
    expect(await store.declarations.get(cluster, 'latest')).toMatchObject({ revision: 55 });
  });

  test('a cluster name that would overlap another cluster’s etcd keys is refused', async () => {
    expect(await codeOf(store.declarations.put('a/epoch', 'x', { kubernetesVersion, defaults: 1, by: 'x' }))).toBe(
      'InvalidRequest',
    );
  });
});

describe('fencing', () => {
  test('is an older epoch refused once a newer one was taken?', async () => {
    const cluster = uniqueClusterName();
    expect(await store.epochs.current(cluster)).toBe(0);
    const taken = await Promise.all(Array.from({ length: 3 }, () => store.epochs.acquire(cluster)));
    const [first = 0, second = 0, third = 0] = taken.toSorted((a, b) => a - b);
    expect(first < second && second < third, taken.join(', ')).toBe(true);
    await store.epochs.assertCurrent(cluster, third);
    expect(await codeOf(store.epochs.assertCurrent(cluster, second))).toBe('Fenced');
  });

  test('the first reboot request for a node is kept, and a cancelled request is no longer updated', async () => {
    const { reboots, records, epochs } = store;
    const cluster = uniqueClusterName();
    const oldEpoch = await epochs.acquire(cluster);
    const epoch = await epochs.acquire(cluster);
    const request = await reboots.enqueue(cluster, 'n', 'alice');
    expect(await reboots.enqueue(cluster, 'n', 'bob')).toEqual(request);
    const begun = { ...request, begun: { at: request.at, bootId: 'b-1' } };
    expect(await codeOf(reboots.update(cluster, 'n', begun, { epoch: oldEpoch }))).toBe('Fenced');
    await reboots.update(cluster, 'n', begun, { epoch });
    expect((await records.all(cluster)).reboots).toEqual({ n: begun });
    const told = { at: request.at, bootId: 'b-1' };
    const postponed = { times: 1, because: 'no such program', until: '2126-01-01T00:00:00.000Z', told };
    await reboots.update(cluster, 'n', { ...request, postponed }, { epoch });
    const repeated = await reboots.enqueue(cluster, 'n', 'bob');
    expect(repeated, 'a repeated request ends the postponement').toMatchObject({
      ...request,
      postponed: { times: 1, told },
    });
    expect(Date.parse(repeated.postponed?.until ?? '')).toBeLessThanOrEqual(Date.now());
    expect((await records.all(cluster)).reboots).toEqual({ n: repeated });
    await reboots.update(cluster, 'n', begun, { epoch });
    expect(await reboots.cancel(cluster, 'n')).toEqual(begun);
    await reboots.update(cluster, 'n', begun, { epoch });
    expect((await records.all(cluster)).reboots).toEqual({});
    await reboots.pause(cluster, { by: 'alice', because: 'backups run' });
    expect((await records.all(cluster)).rebootPause).toMatchObject({ by: 'alice', because: 'backups run' });
    await reboots.resume(cluster);
    expect((await records.all(cluster)).rebootPause).toBeUndefined();
  });

  test('a cancelled repair is no longer updated, and a finished repair is kept until it is deleted', async () => {
    const { repairs, records, epochs } = store;
    const cluster = uniqueClusterName();
    const oldEpoch = await epochs.acquire(cluster);
    const epoch = await epochs.acquire(cluster);
    const request = { address: '10.0.0.9', machineType: 'a', operation: 'b', by: 'alice', source: 'person' } as const;
    const created = await repairs.enqueue(cluster, request);
    expect(await repairs.enqueue(cluster, { ...request, by: 'bob' })).toEqual(created);
    const advanceStep = (record: RepairRecord) => ({ ...record, step: record.step + 1 });
    expect(await codeOf(repairs.change(cluster, request.address, advanceStep, { epoch: oldEpoch }))).toBe('Fenced');
    expect(await repairs.change(cluster, request.address, advanceStep, { epoch })).toEqual({ ...created, step: 1 });
    const postponed = { times: 1, because: 'a budget', until: '2126-01-01T00:00:00.000Z' };
    await repairs.change(cluster, request.address, (record) => ({ ...record, postponed }), { epoch });
    expect(
      await repairs.enqueue(cluster, { ...request, operation: 'c' }),
      'a request for another repair operation keeps the postponement',
    ).toMatchObject({ postponed });
    const repeated = await repairs.enqueue(cluster, request);
    expect(Date.parse(repeated.postponed?.until ?? '')).toBeLessThanOrEqual(Date.now());
    expect(await repairs.delete(cluster, request.address), 'an unfinished repair is not deleted').toBeUndefined();
    expect(await repairs.cancel(cluster, request.address, 'bob')).toMatchObject({ over: { result: 'cancelled' } });
    expect(await repairs.change(cluster, request.address, advanceStep, { epoch })).toBeUndefined();
    expect((await records.all(cluster)).repairs).toMatchObject({ '10.0.0.9': { step: 1, by: 'alice' } });
    expect(await repairs.enqueue(cluster, { ...request, by: 'bob' })).toMatchObject({ by: 'bob', step: 0 });
  });

  test('repair requests from an inventory skip machines that have a stored repair, and respect the limit', async () => {
    const { repairs } = store;
    const cluster = uniqueClusterName();
    const requestFor = (address: string) =>
      ({ address, machineType: 'a', operation: 'b', by: 'sabakan', source: 'inventory' }) as const;
    const ask = (addresses: string[], limit: number) =>
      repairs.enqueueFromInventory(cluster, addresses.map(requestFor), { most: limit });
    expect(await ask(['10.0.0.1', '10.0.0.2'], 1)).toEqual({ added: [], tooMany: 1 });
    expect(await ask(['10.0.0.1', '10.0.0.2'], 2)).toEqual({ added: ['10.0.0.1', '10.0.0.2'], tooMany: 0 });
    await repairs.cancel(cluster, '10.0.0.1', 'alice');
    expect(await ask(['10.0.0.1'], 1), 'the cancelled repair is still stored').toEqual({ added: [], tooMany: 0 });
    await repairs.delete(cluster, '10.0.0.1');
    expect(await ask(['10.0.0.1'], 2)).toEqual({ added: ['10.0.0.1'], tooMany: 0 });
  });

  test('a record is written only under the current epoch, and only if it is unchanged since it was read', async () => {
    const cluster = uniqueClusterName();
    const oldEpoch = await store.epochs.acquire(cluster);
    const { record, version } = await store.records.getEtcdRecord(cluster);
    expect(record).toEqual({ state: 'never' });
    const started = {
      state: 'started',
      token: 't',
      memberships: { n: { directory: 'm-1', state: 'first-start' } },
    } as const;
    const nextVersion = await store.records.putEtcdRecord(cluster, started, { version, epoch: oldEpoch });
    expect(await store.records.putEtcdRecord(cluster, started, { version, epoch: oldEpoch }), 'a retry').toBe(
      nextVersion,
    );
    const done = { ...started, state: 'done' } as const;
    expect(await codeOf(store.records.putEtcdRecord(cluster, done, { version, epoch: oldEpoch }))).toBe(
      'StoreConflict',
    );
    const epoch = await store.epochs.acquire(cluster);
    expect(await codeOf(store.records.putEtcdRecord(cluster, done, { version: nextVersion, epoch: oldEpoch }))).toBe(
      'Fenced',
    );
    await store.records.putEtcdRecord(cluster, done, { version: nextVersion, epoch });
    const owned = { labels: ['a'], annotations: [], taints: [] };
    expect(await codeOf(store.records.putOwnedAttributes(cluster, 'n', owned, { epoch: oldEpoch }))).toBe('Fenced');
    await store.records.putOwnedAttributes(cluster, 'n', owned, { epoch });
    await store.records.putCniConfiguration(cluster, 'n', '{"cni":1}', { epoch });
    expect(await store.records.ofNode(cluster, 'n')).toEqual({ owned });
    expect(await store.records.all(cluster)).toEqual({
      etcd: done,
      ownedAttributes: { n: owned },
      cniConfigurations: { n: '{"cni":1}' },
      nodes: {},
      drains: {},
      leases: {},
      reboots: {},
      repairs: {},
      rotations: [],
      takenUp: {},
    });
    await store.records.removeNode(cluster, 'n', { epoch });
    expect(await store.records.all(cluster)).toEqual({
      etcd: done,
      ownedAttributes: {},
      cniConfigurations: {},
      nodes: {},
      drains: {},
      leases: {},
      reboots: {},
      repairs: {},
      rotations: [],
      takenUp: {},
    });
  });
});

test('pausing a paused cluster does not change who paused it, and a pause can be cleared', async () => {
  const cluster = uniqueClusterName();
  expect(await store.pauses.get(cluster)).toBeUndefined();
  await store.pauses.set(cluster, { by: 'alice', because: 'moving racks' });
  expect(await store.pauses.set(cluster, { by: 'bob', because: 'other' })).toMatchObject({ by: 'alice' });
  await store.pauses.clear(cluster);
  expect(await store.pauses.get(cluster)).toBeUndefined();
});

test('a value that this program did not write is not used, and the error names its key', async () => {
  const cluster = uniqueClusterName();
  const raw = openEtcdClient({ endpoint: etcd.member('m1').clientUrl, credentials: etcd.credentials, timeoutMs: 2000 });
  await raw.put(`cke/${cluster}/records/etcd`).value('{"state":"done"}').exec();
  raw.close();
  await expect(store.records.all(cluster)).rejects.toThrow(
    `cke/${cluster}/records/etcd in the management etcd has an unexpected format`,
  );
});

type Seen = IntentChange['what'][];

/** Waits until the watch is established, by changing resources until the watch reports a change. */
async function untilWatched(cluster: string, seen: Seen): Promise<void> {
  while (!seen.includes('resources')) {
    await store.resources.change(cluster, { put: new Map(), remove: ['-/ConfigMap/default/a'] });
    await sleep(100);
  }
}

const withoutResources = (seen: Seen) => seen.filter((what) => what !== 'resources');

describe('watch', () => {
  test('a watch reports new declarations and pauses, but not a new epoch', async () => {
    const cluster = uniqueClusterName();
    const seen: Seen = [];
    const stop = new AbortController();
    const watching = store.watch({ cluster, onChange: ({ what }) => seen.push(what), signal: stop.signal });
    await untilWatched(cluster, seen);
    await store.epochs.acquire(cluster);
    await store.declarations.put(cluster, 'x', { kubernetesVersion, defaults: 1, by: 'x' });
    await store.pauses.set(cluster, { by: 'x', because: 'y' });
    await store.pauses.clear(cluster);
    await expect.poll(() => withoutResources(seen), longTimeout).toEqual(['declaration', 'pause', 'pause']);
    stop.abort();
    await watching;
  });
});

describe('when members of the management etcd fail', () => {
  afterEach(async () => {
    for (const member of etcd.members) member.thaw();
    await Promise.all(etcd.members.filter(({ running }) => !running).map((member) => member.start()));
  });

  test('a member that is down is skipped, and a watch continues on another member', async () => {
    const cluster = uniqueClusterName();
    const client = open();
    const seen: Seen = [];
    const stop = new AbortController();
    const watching = client.watch({ cluster, onChange: ({ what }) => seen.push(what), signal: stop.signal });
    await untilWatched(cluster, seen);
    await etcd.member('m1').end('SIGTERM');
    await expect.poll(() => withoutResources(seen), longTimeout).toEqual(['unknown']);
    await expect
      .poll(
        () => codeOf(client.declarations.put(cluster, 'x', { kubernetesVersion, defaults: 1, by: 'x' })),
        longTimeout,
      )
      .toBe('no error');
    await expect.poll(() => withoutResources(seen), longTimeout).toEqual(['unknown', 'declaration']);
    stop.abort();
    await watching;
    client.close();
  });

  test('if no member answers, a call fails in time and the error names the endpoints', async () => {
    const client = open();
    await client.epochs.current('x');
    for (const member of etcd.members) member.freeze();
    const begun = performance.now();
    await expect(client.declarations.get('x', 'latest')).rejects.toThrow(etcd.member('m1').clientUrl);
    expect(performance.now() - begun).toBeLessThan(6_000);
    for (const member of etcd.members) member.thaw();
    await expect.poll(() => codeOf(client.epochs.current('x')), longTimeout).toBe('no error');
    client.close();
  });

  test('a client certificate from another CA is refused as StoreUnavailable, and the error contains no secrets', async () => {
    const foreign = await startTestEtcd(1);
    const client = createStore({ endpoints: [etcd.member('m2').clientUrl], credentials: foreign.credentials });
    const error = await client.epochs.current('x').catch((caught: unknown) => caught);
    expect(error).toBeInstanceOf(CkeError);
    expect(error).toMatchObject({ complaint: { code: 'StoreUnavailable' } });
    expect(JSON.stringify(error)).not.toContain('PRIVATE');
    client.close();
    await foreign.down();
  });
});

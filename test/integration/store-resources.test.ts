import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, test } from 'vitest';
import type { IntentChange } from '../../activities/store/watch.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { uniqueClusterName, startTestStore } from '../fixtures/test-store.ts';

const { store, down } = await startTestStore();
afterAll(down);

describe('resources', () => {
  const key = (index: number) => `-/ConfigMap/default/c-${index}`;
  const definition = (index: number) => ({
    object: {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: `c-${index}` },
      data: { text: 'x'.repeat(10_000) },
    },
    by: 'alice',
    at: '2026-01-01T00:00:00.000Z',
  });
  const many = new Map(Array.from({ length: 250 }, (_, index) => [key(index), definition(index)]));

  test('a change too large for one etcd request is stored in parts, and each resource has a revision', async () => {
    const cluster = uniqueClusterName();
    await store.resources.change(cluster, { put: many, remove: [] });
    const revisions = await store.resources.revisions(cluster);
    expect(revisions.size).toBe(250);
    const one = (await store.resources.definitions(cluster, [key(7), key(999)])).get(key(7));
    expect(one).toEqual({ resource: definition(7), revision: revisions.get(key(7)) });
    await store.resources.change(cluster, { put: new Map([[key(7), definition(8)]]), remove: [key(9)] });
    const after = await store.resources.revisions(cluster);
    expect(after.get(key(7))).not.toBe(revisions.get(key(7)));
    expect(after.get(key(8))).toBe(revisions.get(key(8)));
    expect(after.has(key(9))).toBe(false);
  });

  test('the store records who deleted a definition, and clears that name when the resource is defined and applied again', async () => {
    const cluster = uniqueClusterName();
    const epoch = await store.epochs.acquire(cluster);
    const define = async () => {
      await store.resources.change(cluster, { put: new Map([[key(1), definition(1)]]), remove: [] });
      const revision = (await store.resources.revisions(cluster)).get(key(1)) ?? '';
      await store.resources.putApplied(cluster, new Map([[key(1), { apiVersion: 'v1', revision }]]), { epoch });
    };
    const deletedBy = async () => (await store.resources.applied(cluster)).get(key(1))?.deletedBy;
    await define();
    await store.resources.change(cluster, { put: new Map(), remove: [key(1)], by: 'alice' });
    expect(await deletedBy()).toBe('alice');
    await define();
    await store.resources.change(cluster, { put: new Map(), remove: [key(1)] });
    expect(await deletedBy()).toBeUndefined();
  });

  test('only the current operation can record what was applied', async () => {
    const cluster = uniqueClusterName();
    const oldEpoch = await store.epochs.acquire(cluster);
    const record = { apiVersion: 'v1', revision: '7', fields: 'f' };
    await store.resources.putApplied(cluster, new Map([[key(1), record]]), { epoch: oldEpoch });
    const epoch = await store.epochs.acquire(cluster);
    const staleWrite = store.resources.putApplied(cluster, new Map([[key(1), 'forget' as const]]), { epoch: oldEpoch });
    expect(await codeOf(staleWrite)).toBe('Fenced');
    expect(await store.resources.applied(cluster)).toEqual(new Map([[key(1), record]]));
    await store.resources.putApplied(cluster, new Map([[key(1), 'forget' as const]]), { epoch });
    expect((await store.resources.applied(cluster)).size).toBe(0);
  });

  test('a change notifies watchers', async () => {
    const cluster = uniqueClusterName();
    const seen: IntentChange[] = [];
    const controller = new AbortController();
    const watching = store.watch({ cluster, signal: controller.signal, onChange: (change) => seen.push(change) });
    for (let index = 0; seen.length === 0; index += 1) {
      await store.resources.change(cluster, { put: new Map([[key(index), definition(index)]]), remove: [] });
      await sleep(100);
    }
    controller.abort();
    await watching;
    expect(seen[0]?.what).toBe('resources');
  });
});

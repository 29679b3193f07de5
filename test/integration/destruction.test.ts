import { afterAll, expect, test } from 'vitest';
import { defaultKubernetesVersion as kubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { uniqueClusterName, startTestStore } from '../fixtures/test-store.ts';

const request = { by: 'alice', data: 'trash' as const };
// Freeze the store's clock, so that tests can predict epochs, which are derived from the time.
const now = new Date();
const { store, down } = await startTestStore({ now: () => now });
afterAll(down);

/** Creates a cluster with every kind of record that the store keeps. Returns its name. */
async function createCluster(): Promise<string> {
  const cluster = uniqueClusterName();
  await store.declarations.put(cluster, 'name: a', { kubernetesVersion, defaults: 1, by: 'alice' });
  const epoch = await store.epochs.acquire(cluster);
  await store.pauses.set(cluster, { by: 'bob', because: 'holidays' });
  await store.hostKeys.pin(cluster, '10.0.0.1', 'SHA256:x');
  const node = { address: '10.0.0.1', user: 'cke', control_plane: true, ssh: { port: 22 } };
  await store.records.enrolNode(cluster, 'cp-1', node, { epoch });
  const approval = {
    kind: 'remove-node',
    target: 'w',
    from: 'worker',
    to: 'gone',
    revision: 1,
    fingerprint: 'f'.repeat(20),
  };
  await store.approvals.request(cluster, [{ ...approval, risk: 'worker-removal', because: 'it left', nodes: ['w'] }], {
    by: 'bob',
    expireAfterHours: 1,
    epoch,
  });
  return cluster;
}

test('nothing but the destruction itself may change a cluster that is being destroyed', async () => {
  const cluster = await createCluster();
  const { epoch } = await store.destructions.begin(cluster, request);
  expect(await codeOf(store.epochs.assertCurrent(cluster, 1))).toBe('Fenced');
  expect(await codeOf(store.epochs.acquire(cluster))).toBe('ClusterDestroyed');
  expect(await codeOf(store.declarations.put(cluster, 'name: b', { kubernetesVersion, defaults: 1, by: 'bob' }))).toBe(
    'ClusterDestroyed',
  );
  expect(await codeOf(store.resources.change(cluster, { put: new Map(), remove: ['-/ConfigMap/default/a'] }))).toBe(
    'ClusterDestroyed',
  );
  expect(await codeOf(store.epochs.assertCurrent(cluster, epoch))).toBe('no error');
  expect(
    await store.destructions.begin(cluster, { ...request, by: 'carol' }),
    'a second request joins the destruction in progress',
  ).toMatchObject({
    by: 'alice',
    epoch,
  });
});

test('a destruction’s epoch comes from the clock, so nodes accept the epoch even if the store was restored from a backup', async () => {
  const cluster = uniqueClusterName();
  await store.declarations.put(cluster, 'name: a', { kubernetesVersion, defaults: 1, by: 'alice' });
  expect((await store.destructions.begin(cluster, request)).epoch).toBe(Math.floor(now.getTime() / 1000));
});

test('a destroyed cluster loses its records but keeps its host keys, and its name can be reused', async () => {
  const cluster = await createCluster();
  const { epoch } = await store.destructions.begin(cluster, request);
  await store.destructions.conclude(cluster, { left: [], epoch });
  expect(
    await store.destructions.conclude(cluster, { left: [], epoch }),
    'concluding a second time succeeds',
  ).toMatchObject({ left: [] });
  expect(await store.declarations.get(cluster, 'latest')).toBeUndefined();
  expect(await store.declarations.clusters()).not.toContain(cluster);
  expect(await store.pauses.get(cluster)).toBeUndefined();
  expect(await store.approvals.list(cluster)).toEqual([]);
  expect((await store.records.all(cluster)).nodes).toEqual({});
  expect(await store.hostKeys.get(cluster, '10.0.0.1')).toBe('SHA256:x');
  expect(await codeOf(store.epochs.acquire(cluster))).toBe('ClusterDestroyed');

  expect(
    await store.declarations.put(cluster, 'name: a', {
      kubernetesVersion,
      defaults: 1,
      by: 'bob',
      expectedRevision: 0,
    }),
    'revision numbers keep increasing',
  ).toBe(2);
  expect(await store.destructions.get(cluster)).toBeUndefined();
  expect(await store.epochs.acquire(cluster), 'epochs keep increasing').toBeGreaterThan(epoch);
  expect(await store.declarations.clusters()).toContain(cluster);
});

test('a node that a destruction could not clean stays on record until it is cleaned or the cluster name is reused', async () => {
  const cluster = await createCluster();
  const first = await store.destructions.begin(cluster, request);
  const left = [{ node: 'cp-1', because: 'no answer' }];
  await store.destructions.conclude(cluster, { left, epoch: first.epoch });
  expect(Object.keys((await store.records.all(cluster)).nodes ?? {})).toEqual(['cp-1']);
  const second = await store.destructions.begin(cluster, request);
  expect(second).toMatchObject({ left, epoch: first.epoch + 1, revision: 1 });
  expect(
    await codeOf(store.destructions.conclude(cluster, { left: [], epoch: first.epoch })),
    'the first destruction can no longer be concluded',
  ).toBe('Fenced');
  await store.destructions.conclude(cluster, { left, epoch: second.epoch });
  await store.declarations.put(cluster, 'name: b', { kubernetesVersion, defaults: 1, by: 'bob' });
  expect((await store.records.all(cluster)).nodes).toEqual({});
});

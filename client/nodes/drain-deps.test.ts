import { expect, test, vi } from 'vitest';
import { fencedError } from '../../activities/store/epoch.ts';
import type { ClusterView, NodeView } from '../../cluster/view.ts';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { DrainRecord, NodeLease } from '../../cluster/observation.ts';
import { createDrainDeps, underNewestEpoch, whyNotStop } from './drain-deps.ts';
import type { Session } from '../session/session.ts';

const controlPlane = (name: string, health = 'healthy'): NodeView => ({
  name,
  address: '10.0.0.1',
  role: 'control-plane',
  reachable: 'yes',
  ready: 'true',
  components: [{ component: 'kube-apiserver', state: 'running', upSeconds: 9, health }],
});
const member = (node: string, sync = 'synced') => ({ node, id: node, role: 'voter', sync, leader: 'follower' });
const nodes = [controlPlane('cp-1'), controlPlane('cp-2'), controlPlane('cp-3')];

test.each<[string, Pick<ClusterView, 'nodes' | 'etcd'>, string | undefined]>([
  [
    'all other control planes are healthy',
    { nodes, etcd: { state: 'observed', members: [member('cp-1', 'unsynced'), member('cp-2'), member('cp-3')] } },
    undefined,
  ],
  [
    'another etcd member is not in sync yet',
    { nodes, etcd: { state: 'observed', members: [member('cp-1'), member('cp-2', 'unknown'), member('cp-3')] } },
    'the etcd member on cp-2 is not in sync',
  ],
  [
    'etcd cannot be observed',
    { nodes, etcd: { state: 'unobservable', because: 'no quorum' } },
    "etcd can't be observed: no quorum",
  ],
  [
    'another API server is still starting',
    {
      nodes: [controlPlane('cp-1'), controlPlane('cp-2', 'unhealthy: starting')],
      etcd: { state: 'observed', members: [member('cp-1'), member('cp-2')] },
    },
    'the API server on cp-2 is not healthy',
  ],
])('may cp-1 be stopped when %s?', (_question, view, why) => {
  expect(whyNotStop(view, 'cp-1')).toBe(why);
});

test('a drain continues under the new epoch when an operation begins in the meantime', async () => {
  const epochs = [7, 8];
  const write = async (epoch: number) => {
    if (epoch === 7) throw fencedError('test', epoch, 8);
    return `written under ${epoch}`;
  };
  expect(await underNewestEpoch(async () => epochs.shift() ?? 0, write)).toBe('written under 8');
  await expect(underNewestEpoch(async () => 7, write)).rejects.toThrow('a newer operation has taken over');
});

const calls: string[] = [];
vi.mock('../../activities/access/own-credentials.ts', () => ({
  ownCredentials: () => ({ kubernetes: async () => ({}) }),
}));
vi.mock('../reconcile/earlier-steps.ts', () => ({
  waitForStepsBeforePause: async () => calls.push('waited for running steps'),
}));
vi.mock('../reconcile/pause.ts', () => ({ notifyEntity: async () => calls.push('entity notified') }));
vi.mock('../../activities/kubernetes/kubernetes.ts', () => ({
  createKubernetes: () => ({
    schedulability: async () => 'schedulable',
    evictPods: async () => (calls.push('cordoned'), []),
    uncordon: async () => calls.push('uncordoned'),
  }),
}));

/**
 * A session with a fake management etcd. A lease is the record of a paused node. If `because` is given, this person has already paused
 * the node for that reason. `leases` are the leases that other people hold.
 */
function sessionWith(because?: string, leases: Record<string, NodeLease> = {}): Session {
  const drains: Record<string, DrainRecord> = {};
  const store = {
    epochs: { current: async () => 7 },
    leases: {
      grant: async (_cluster: string, _node: string, request: { because: string }) => ({
        because,
        ...(!because && request),
      }),
      release: async () => calls.push('lease released'),
    },
    records: {
      all: async () => ({ drains, leases }),
      ofNode: async (_cluster: string, node: string) => ({ drain: drains[node] }),
      putDrain: async (_cluster: string, node: string, drain: DrainRecord) => {
        calls.push('drain recorded');
        drains[node] = drain;
      },
      removeDrain: async () => calls.push('drain record removed'),
    },
  };
  return { store: () => store, vault: () => ({}) } as unknown as Session;
}

test('a drain is recorded before the node is cordoned, so that operations know who cordoned it even after a crash', async () => {
  const deps = createDrainDeps(sessionWith(), declare());
  calls.length = 0;
  await deps.pauseNode('worker-1');
  await deps.evict('worker-1');
  await deps.uncordon('worker-1');
  await deps.resumeNode('worker-1');
  expect(calls).toEqual([
    'waited for running steps',
    'drain recorded',
    'cordoned',
    'drain recorded',
    'uncordoned',
    'drain record removed',
    'lease released',
    'entity notified',
  ]);
});

test('a drain refuses a node that the same person has already paused for other work', async () => {
  await expect(createDrainDeps(sessionWith('a new disk'), declare()).pauseNode('worker-1')).rejects.toMatchObject({
    complaint: { code: 'StoreConflict', got: 'a new disk' },
  });
});

test('a control plane is not stopped while another is paused, even if the paused node is healthy', async () => {
  const lease = { holder: 'bob@bastion', because: 'new memory', at: '2026-12-01T00:00:00Z' };
  const deps = createDrainDeps(sessionWith(undefined, { 'cp-1': lease, 'cp-2': lease }), declare());
  expect(await deps.whyNotDrain('cp-1')).toBe('cp-2 is paused by bob@bastion: new memory');
});

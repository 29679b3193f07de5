import type { V1NodeSystemInfo } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { nodeOf, listAllNodes } from './nodes.ts';
import type { ApiRequest } from './request.ts';

test.each([
  ['still without a Ready condition', undefined, 'unknown', 'its kubelet has not reported yet'],
  ['Ready', { status: 'True', message: 'kubelet is posting ready status' }, 'true', 'kubelet is posting ready status'],
  ['not Ready', { status: 'False', message: 'cni plugin not initialized' }, 'false', 'cni plugin not initialized'],
  [
    'no longer reporting',
    { status: 'Unknown', message: 'Kubelet stopped posting node status.' },
    'unknown',
    'Kubelet stopped posting node status.',
  ],
])('readiness and its message are read from a node that is %s', (_, condition, ready, readyMessage) => {
  const conditions = condition === undefined ? [] : [{ type: 'Ready', ...condition }];
  expect(nodeOf({ metadata: { name: 'a' }, status: { conditions } })).toMatchObject({ ready, readyMessage });
});

test('readySince is the time of the last transition of the Ready condition', () => {
  const lastTransitionTime = '2026-01-01T00:00:00Z';
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime }];
  expect(nodeOf({ metadata: { name: 'a' }, status: { conditions } }).readySince).toBe('2026-01-01T00:00:00.000Z');
});

test('a taint without a value gets an empty value; a cordoned node is not schedulable', () => {
  const node = nodeOf({
    metadata: { name: 'a', labels: { x: '1' } },
    spec: { unschedulable: true, podCIDR: '10.244.1.0/24', taints: [{ key: 'k', effect: 'NoSchedule' }] },
  });
  expect(node).toMatchObject({
    name: 'a',
    schedulable: 'no',
    podCidr: '10.244.1.0/24',
    taints: [{ key: 'k', value: '', effect: 'NoSchedule' }],
    annotations: {},
  });
});

test('the container runtime and OS image are read from a node once its kubelet has reported them', () => {
  const nodeInfo = { containerRuntimeVersion: 'containerd://1.7.24', osImage: 'Debian GNU/Linux 13 (trixie)' };
  const reported = nodeOf({ status: { nodeInfo: nodeInfo as V1NodeSystemInfo } });
  expect(reported).toMatchObject({ runtime: 'containerd://1.7.24', system: 'Debian GNU/Linux 13 (trixie)' });
  expect(nodeOf({})).not.toHaveProperty('runtime');
});

test('nodes are listed in pages', async () => {
  const all = Array.from({ length: 450 }, (_, index) => ({ metadata: { name: `worker-${index}` } }));
  const offsets: number[] = [];
  const send = async ({ query = {} }: ApiRequest) => {
    const { limit, continue: next = 0 } = query;
    const [from, to] = [Number(next), Number(next) + Number(limit)];
    offsets.push(from);
    return { items: all.slice(from, to), metadata: { continue: to < all.length ? String(to) : '' } };
  };
  const nodes = await listAllNodes({ send });
  expect(nodes.map(({ name }) => name)).toEqual(all.map(({ metadata: { name } }) => name));
  expect(offsets).toEqual([0, 200, 400]);
});

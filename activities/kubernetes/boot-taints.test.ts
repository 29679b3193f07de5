import { expect, test } from 'vitest';
import { taintBootedNodeAt, withTaints } from './boot-taints.ts';
import type { ApiRequest } from './request.ts';

const booting = { key: 'booting', value: 'true', effect: 'NoExecute' as const };

test('unrelated taints are kept; a taint with the same key and effect gets the declared value', () => {
  const other = { key: 'booting', effect: 'NoSchedule' };
  expect(withTaints([other, { ...booting, value: 'x' }], [booting, { ...booting, key: 'a', value: '' }])).toEqual([
    other,
    booting,
    { key: 'a', effect: 'NoExecute' },
  ]);
});

test.each<[node: string, live: object | undefined, patches: number]>([
  [
    'has rebooted since its kubelet last reported, it gets the boot taints',
    { status: { nodeInfo: { bootID: 'b-1' } } },
    1,
  ],
  [
    'has not rebooted since its kubelet last reported, it is not patched',
    { status: { nodeInfo: { bootID: 'b-2' } } },
    0,
  ],
])('if a node %s', async (_node, live, patches) => {
  const patched: unknown[] = [];
  const send = async ({ method, body }: ApiRequest) => (method === 'GET' ? live : patched.push(body));
  await taintBootedNodeAt({ send } as never, { node: 'a', taints: [booting], bootId: 'b-2' });
  expect(patched).toEqual(Array.from({ length: patches }, () => ({ metadata: {}, spec: { taints: [booting] } })));
});

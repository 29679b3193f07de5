import { expect, test } from 'vitest';
import { nodesToClean } from './destruction.ts';
import { mayWipeForDestruction } from '../etcd/directory.ts';
import { declare } from '../reconcile/testing/fleet.ts';

const declaration = declare({ controlPlanes: 3, workers: 2 });
const ssh = { port: 22 };
const removedNode = { address: '10.0.9.9', user: 'cke', control_plane: false, ssh };
const member = { directory: 'm-1', state: 'settled' as const };

test.each<
  [string, Parameters<typeof nodesToClean>[1], Parameters<typeof nodesToClean>[2], ReturnType<typeof nodesToClean>]
>([
  [
    'all declared nodes',
    { etcd: { state: 'never' } },
    undefined,
    { workers: ['worker-1', 'worker-2'], controlPlanes: ['cp-1', 'cp-2', 'cp-3'] },
  ],
  [
    'also a removed node that was never cleaned; a worker node with an etcd member counts as a control plane',
    { etcd: { state: 'done', token: 't', memberships: { 'worker-2': member } }, nodes: { old: removedNode } },
    undefined,
    { workers: ['worker-1', 'old'], controlPlanes: ['cp-1', 'cp-2', 'cp-3', 'worker-2'] },
  ],
  [
    'only the nodes that an earlier attempt could not clean',
    { etcd: { state: 'never' } },
    [{ node: 'worker-2', because: 'no answer' }],
    { workers: ['worker-2'], controlPlanes: [] },
  ],
])('which nodes are cleaned when a cluster is destroyed? %s', (_, records, uncleaned, wanted) => {
  expect(nodesToClean(declaration, records, uncleaned)).toEqual(wanted);
});

test.each([
  ['not without a recorded request to destroy the cluster', { cluster: 'wanted', container: 'absent' }, 'refused'],
  ['not while etcd is running on the data', { cluster: 'given up', container: 'running' }, 'refused'],
  ['undecided while the etcd container can’t be observed', { cluster: 'given up', container: 'unknown' }, 'unknown'],
  [
    'yes, if a person requested the destruction and etcd is stopped',
    { cluster: 'given up', container: 'stopped' },
    'allowed',
  ],
] as const)('W-01: may the data of a current etcd member be discarded? %s', (_, facts, kind) => {
  expect(mayWipeForDestruction(facts).kind).toBe(kind);
});

import { expect, test } from 'vitest';
import { etcdWith } from '../../cluster/etcd/test-members.ts';
import { destructionActivities } from './destruction.ts';
import { mandate, fakeEtcdDeps } from '../etcd/membership/testing/fake-etcd-deps.ts';

type Deps = Parameters<typeof destructionActivities>[0];

test.each([
  ['trash', [/^rename .*etcd-cke\/m-1.*etcd-cke\/trash\/1-7-\d+"/u, /^record$/u]],
  ['purge', [/^remove tree .*m-1"/u, /^remove tree .*trash"/u, /^record$/u]],
] as const)('the data of a destroyed cluster is handled as the operator chose: %s (W-02)', async (data, effects) => {
  const memberships = { 'cp-1': { directory: 'm-1', memberId: '1', state: 'settled' as const } };
  const { deps, happened } = fakeEtcdDeps({ etcd: etcdWith({ synced: 3 }), memberships, container: 'exited' });
  const activities = destructionActivities(deps as unknown as Deps);
  await activities.giveUpData({ ...mandate, node: 'cp-1', data });
  expect(happened).toEqual(effects.map((effect) => expect.stringMatching(effect) as unknown));
});

test.each([
  ['trash', /^rename .*etcd-cke\/m-old.*etcd-cke\/trash\/m-old-7-\d+"/u],
  ['purge', /^remove tree .*etcd-cke\/m-old"/u],
] as const)('data from before a restore is discarded too: %s', async (data, effect) => {
  const memberships = { 'cp-1': { directory: 'm-1', memberId: '1', state: 'settled' as const } };
  const { deps, happened } = fakeEtcdDeps({
    etcd: etcdWith({ synced: 3 }),
    memberships,
    container: 'exited',
    leftovers: ['m-old'],
  });
  await destructionActivities(deps as unknown as Deps).giveUpData({ ...mandate, node: 'cp-1', data });
  expect(happened[1]).toMatch(effect);
});

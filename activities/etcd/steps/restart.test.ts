import { describe, expect, test } from 'vitest';
import { etcdWith } from '../../../cluster/etcd/test-members.ts';
import { restartMember, startMember } from './restart.ts';
import { mandate, fakeEtcdDeps, type FakeEtcdState } from '../membership/testing/fake-etcd-deps.ts';

const settledSpec = '--initial-cluster=settled=https://127.0.0.1:2380';
const memberships = { 'cp-1': { directory: 'm-1', memberId: '1', state: 'settled' as const } };

function start(state: Partial<FakeEtcdState>) {
  const { deps, happened } = fakeEtcdDeps({
    etcd: etcdWith({ synced: 3 }),
    memberships,
    spec: settledSpec,
    ...state,
  });
  return { happened, done: startMember(deps, { ...mandate, node: 'cp-1', containerId: 'etcd-id' }) };
}

describe('a member that has stopped', () => {
  test('is started in its existing container, with its own data', async () => {
    const { happened, done } = start({ container: 'exited' });
    await done;
    expect(happened).toEqual(['start "etcd-id"']);
  });

  test.each<[string, Partial<FakeEtcdState>, string]>([
    ['when its directory has been emptied (W-05)', { container: 'exited', directory: 'empty' }, 'is empty'],
    ['when its directory cannot be observed (W-05)', { container: 'exited', directory: 'unknown' }, 'cannot observe'],
    [
      'when its container was created for the bootstrap (W-06)',
      { container: 'exited', spec: '--initial-cluster=a' },
      'settled spec',
    ],
    ['when its container is gone', {}, 'is gone'],
  ])('is not started %s', async (_, state, expectedError) => {
    const { happened, done } = start(state);
    await expect(done).rejects.toThrow(expectedError);
    expect(happened).toEqual([]);
  });
});

test('the quorum is checked after the last call to the member’s node before the stop, since such a call may take minutes (I-03)', async () => {
  const etcd = etcdWith({ synced: 3 });
  const { deps, happened } = fakeEtcdDeps({
    etcd,
    memberships: { 'cp-2': memberships['cp-1'] },
    spec: settledSpec,
    container: 'running',
  });
  const input = { ...mandate, node: 'cp-2', containerId: 'etcd-id' };
  const nodeAccess = await deps.nodeLookup.ofMember(input);
  const observe = deps.etcd.observe.bind(deps.etcd);
  let isCheckFresh = false;
  deps.etcd.observe = (access) => ((isCheckFresh = true), observe(access));
  const docker = {
    ...nodeAccess.docker,
    hasImage: async () => ((isCheckFresh = false), true),
    stop: () => Promise.reject(new Error(isCheckFresh ? 'stopped after a fresh check' : 'stopped after a stale check')),
  };
  const wanted = async () => ({ component: 'etcd', container: { image: 'etcd:v3.7.4' } });
  deps.nodeLookup.ofMember = async () => ({ ...nodeAccess, docker, wanted }) as never;
  await expect(restartMember(deps, input)).rejects.toThrow('stopped after a fresh check');
  expect(happened).toEqual([]);
});

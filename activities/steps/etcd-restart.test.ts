import { describe, expect, test } from 'vitest';
import { etcdWith } from '../../cluster/etcd/test-members.ts';
import { startMember } from './etcd-restart.ts';
import { mandate, fakeEtcdDeps, type FakeEtcdState } from './membership/testing/fake-etcd-deps.ts';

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

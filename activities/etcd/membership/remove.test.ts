import { describe, expect, test } from 'vitest';
import { etcdWith, memberOf } from '../../../cluster/etcd/test-members.ts';
import type { Membership } from '../../../cluster/observation.ts';
import { removeMember } from './remove.ts';
import { mandate, fakeEtcdDeps, type FakeEtcdState } from './testing/fake-etcd-deps.ts';

const settled = (memberId: string): Membership => ({ directory: `m-${memberId}`, memberId, state: 'settled' });
const memberships = { 'cp-1': settled('1'), 'cp-2': settled('2'), 'cp-3': settled('3'), 'cp-9': settled('9') };
const three = etcdWith({ synced: 3 });
const down = { sync: 'unsynced', sinceSeconds: 60 } as const;
const withUndeclaredMember = { ...three, members: [...three.members, memberOf(9, down)] };
const withThirdMemberDown = {
  ...three,
  members: three.members.map((one) => (one.id === '3' ? { ...one, ...down } : one)),
};

type Removal = Omit<Parameters<typeof removeMember>[1], keyof typeof mandate>;

function remove(removal: Removal, etcdState: Partial<FakeEtcdState> = {}) {
  const { deps, happened } = fakeEtcdDeps({ etcd: withUndeclaredMember, memberships, ...etcdState });
  return { happened, done: removeMember(deps, { ...mandate, ...removal }) };
}

describe('a member is removed right away', () => {
  test.each<[string, Removal, Partial<FakeEtcdState>]>([
    ['when it has failed and is not declared', { node: 'cp-9', memberId: '9', manner: 'failed-voter' }, {}],
    [
      'when its data is lost, although its node is declared',
      { node: 'cp-3', memberId: '3', manner: 'lost-data' },
      { etcd: withThirdMemberDown, directory: 'empty' },
    ],
  ])('%s', async (_, removal, etcdState) => {
    const { happened, done } = remove(removal, etcdState);
    await done;
    expect(happened).toEqual([expect.stringMatching(/^remove failed voter /u)]);
  });
});

describe('a member is not removed', () => {
  test.each<[string, Removal, Partial<FakeEtcdState>, string]>([
    [
      'when the id belongs to a member on another node (I-11)',
      { node: 'cp-8', memberId: '9', manner: 'failed-voter' },
      {},
      'member 9 does not belong to cp-8',
    ],
    [
      'when its node is declared again (I-09)',
      { node: 'cp-3', memberId: '3', manner: 'failed-voter' },
      { etcd: withThirdMemberDown },
      'cp-3 is declared as a control plane',
    ],
    [
      'when its data is back (W-05)',
      { node: 'cp-3', memberId: '3', manner: 'lost-data' },
      { etcd: withThirdMemberDown, directory: 'intact' },
      'its data directory is intact',
    ],
  ])('%s', async (_, removal, etcdState, expectedError) => {
    const { happened, done } = remove(removal, etcdState);
    await expect(done).rejects.toThrow(expectedError);
    expect(happened).toEqual([]);
  });
});

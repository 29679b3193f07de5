import { describe, expect, test } from 'vitest';
import { etcdWith, memberOf } from '../../../cluster/etcd/test-members.ts';
import type { Membership } from '../../../cluster/observation.ts';
import { recordRemoval, stopRemovedMember, trashDirectory } from './retire.ts';
import { mandate, fakeEtcdDeps, type FakeEtcdState } from './testing/fake-etcd-deps.ts';

const node = 'cp-9';
const nodeMandate = { ...mandate, node };
const removed: Membership = { directory: 'm-9', memberId: '9', state: 'removed' };
const threeSyncedMembers = etcdWith({ synced: 3 });
const stillListed = {
  ...threeSyncedMembers,
  members: [...threeSyncedMembers.members, memberOf(9, { sync: 'unsynced' })],
};

const fakePortsWith = (change: Partial<FakeEtcdState> = {}) =>
  fakeEtcdDeps({ etcd: threeSyncedMembers, memberships: { [node]: removed }, ...change });

describe('cleaning up after a removed member', () => {
  test('its directory is renamed into the trash, and nothing is deleted (W-02)', async () => {
    const { deps, happened } = fakePortsWith();
    await trashDirectory(deps, nodeMandate);
    expect(happened).toEqual([expect.stringMatching(/^rename .*etcd-cke\/m-9.*etcd-cke\/trash\/9-7-\d+"/u)]);
  });

  test.each<[string, Partial<FakeEtcdState>]>([
    ['while the member is listed (W-01)', { etcd: stillListed }],
    ['while a container uses the directory (W-07)', { container: 'running' }],
    ['when the directory cannot be observed', { directory: 'unknown' }],
    [
      'when its member is not recorded as removed (W-08)',
      { memberships: { [node]: { ...removed, state: 'settled' } } },
    ],
  ])('its directory stays %s', async (_, change) => {
    const { deps, happened } = fakePortsWith(change);
    await expect(trashDirectory(deps, nodeMandate)).rejects.toMatchObject({ complaint: { code: 'QuorumAtRisk' } });
    expect(happened).toEqual([]);
  });

  test('its process is not stopped while the member is listed (W-08)', async () => {
    const { deps, happened } = fakePortsWith({ etcd: stillListed, container: 'running' });
    await expect(stopRemovedMember(deps, nodeMandate)).rejects.toThrow('member 9 is still in the member list');
    expect(happened).toEqual([]);
  });

  test('its process is not stopped while a newer, unrecorded member on the same node is listed (W-08)', async () => {
    const withNewerMember = { ...threeSyncedMembers, members: [...threeSyncedMembers.members, memberOf(10, { node })] };
    const { deps, happened } = fakePortsWith({ etcd: withNewerMember, container: 'running' });
    await expect(stopRemovedMember(deps, nodeMandate)).rejects.toThrow('member 10 is still in the member list');
    expect(happened).toEqual([]);
  });

  test('it is not recorded as removed while the member is listed (W-08)', async () => {
    const { deps, happened } = fakePortsWith({
      etcd: stillListed,
      memberships: { [node]: { ...removed, state: 'settled' } },
    });
    await expect(recordRemoval(deps, nodeMandate)).rejects.toThrow('member 9 is still in the member list');
    expect(happened).toEqual([]);
  });

  test('its container is stopped and removed once the member is no longer listed', async () => {
    const { deps, happened } = fakePortsWith({ container: 'running' });
    await stopRemovedMember(deps, nodeMandate);
    expect(happened.map((line) => line.split(' ')[0])).toEqual(['stop', 'remove']);
  });
});

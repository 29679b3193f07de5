import { describe, expect, test } from 'vitest';
import { decide } from '../../reconcile/decide.ts';
import type { Facts } from '../../reconcile/facts.ts';
import { resized } from '../../reconcile/testing/membership.ts';
import {
  all,
  summarizeSteps,
  missingContainer,
  patchMembers,
  unreachable,
  type Change,
} from '../../reconcile/testing/situations.ts';
import type { Membership } from '../../observation.ts';
import { withUnrecordedMembers } from './unrecorded-members.ts';

const withMembershipFromBackup =
  (name: string, membership?: Membership): Change =>
  (facts) => {
    const { etcd } = facts.observation.records;
    if (etcd.state !== 'done') throw new Error('the etcd bootstrap is not recorded as done');
    const { [name]: _lost, ...others } = etcd.memberships;
    etcd.memberships = membership === undefined ? others : { ...others, [name]: membership };
    return facts;
  };
const oldMembership: Membership = { directory: 'm-0', memberId: '999', state: 'settled' };
const updatedEtcdRecord = ({ observation }: Facts) => withUnrecordedMembers(observation).records.etcd;
const plannedSteps = (facts: Facts) => {
  const withRecords = { ...facts, observation: withUnrecordedMembers(facts.observation) };
  return summarizeSteps(decide(withRecords), withRecords);
};

describe('the management etcd was restored from a backup taken before a member joined the cluster’s etcd', () => {
  test.each<[string, Change]>([
    ['the member on cp-2 was replaced after the backup', withMembershipFromBackup('cp-2', oldMembership)],
    ['cp-2 became a control plane after the backup', withMembershipFromBackup('cp-2')],
  ])('%s: the running member is recorded, and no step is planned', (_, change) => {
    const intact = resized({ from: 3, to: 3 });
    const facts = change(resized({ from: 3, to: 3 }));
    expect(updatedEtcdRecord(facts)).toEqual(updatedEtcdRecord(intact));
    expect(plannedSteps(facts)).toEqual([]);
  });

  test.each<[string, Change]>([
    ['is out of sync', patchMembers(['cp-2'], { sync: 'unsynced', because: 'it is behind' })],
    ['is a learner', patchMembers(['cp-2'], { role: 'learner' })],
    ['is on a node that can’t be observed', unreachable('cp-2')],
    ['does not run in one of our containers', missingContainer('etcd', 'cp-2')],
  ])('a member that %s is not recorded, and its process is left alone', (_, change) => {
    const facts = all(withMembershipFromBackup('cp-2', oldMembership), change)(resized({ from: 3, to: 3 }));
    expect(updatedEtcdRecord(facts)).toBe(facts.observation.records.etcd);
    expect(plannedSteps(facts).filter((line) => line.includes('retire'))).toEqual([]);
  });
});

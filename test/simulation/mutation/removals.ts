import { alwaysAllowEdit, deletionEdit, caughtBySmallStates, type Mutant } from './mutant.ts';

const removal = 'cluster/etcd/removal.ts';
const members = 'activities/etcd/members.ts';
const healthy = { file: removal, after: 'export function mayRemoveHealthyVoter' };
const failed = { file: removal, after: 'export function mayRemoveFailedVoter' };

/** Mutants of the guards on removing etcd members. */
export const removals: Mutant[] = caughtBySmallStates([
  [
    'I-01',
    'a quorum to commit the removal of a failed member',
    alwaysAllowEdit({ ...failed, find: "hasQuorum({ members: [...others, { ...member, sync: 'unsynced' }] })," }),
  ],
  [
    'I-01',
    'a quorum to commit the removal of a learner',
    {
      file: removal,
      after: 'export function mayRemoveLearner',
      find: 'hasQuorum(etcd));',
      put: 'allowed);',
    },
  ],
  [
    'I-02',
    'a quorum after the removal of a healthy voter',
    alwaysAllowEdit({
      ...healthy,
      find: "hasSyncedVoters({ rule: 'I-02', voters: after, needed, when, otherwise: 'writes would stop' }),",
    }),
  ],
  [
    'I-03',
    'etcd can survive one failure after the removal of a healthy voter',
    { ...healthy, find: 'needed: needed + 1,', put: 'needed,' },
  ],
  [
    'I-04',
    'no removal of a healthy voter while a learner exists',
    { ...healthy, find: 'learnersOf(etcd).length === 0', put: 'etcd.members.length > 0' },
  ],
  [
    'I-04',
    'no removal of a healthy voter before the last change has settled',
    deletionEdit({ ...healthy, find: 'isStable(stableSeconds),' }),
  ],
  ['I-08', 'no removal of the leader', deletionEdit({ ...healthy, find: 'doesNotLead(etcd, memberId),' })],
  [
    'I-08',
    'a failed member is not removed as a healthy one',
    { ...healthy, find: "member.sync === 'unsynced'", put: "member.id === ''" },
  ],
  [
    'I-08',
    'a member that can’t be observed is not removed as a healthy member',
    { ...healthy, find: "member.sync === 'unknown'", put: "member.id === ''" },
  ],
  [
    'I-09',
    'removing a failed member requires a stated cause',
    { ...failed, find: "cause === 'none'", put: "member.id === ''" },
  ],
  [
    'I-09',
    'a failed member is given time to come back',
    { ...failed, find: 'failedSeconds < graceSeconds', put: "member.id === ''" },
  ],
  [
    'I-09',
    'a member in sync does not count as failed',
    { ...failed, find: "member.sync === 'synced'", put: "member.id === ''" },
  ],
  [
    'I-10',
    'no removal of the last voter, and a quorum after the removal of a healthy voter (I-02)',
    { ...healthy, find: 'voters.length < 2', put: 'voters.length < 1' },
    alwaysAllowEdit({
      ...healthy,
      find: "hasSyncedVoters({ rule: 'I-02', voters: after, needed, when, otherwise: 'writes would stop' }),",
    }),
  ],
  [
    'I-11',
    'a member is named by its id, not by its name',
    {
      file: 'cluster/etcd/quorum.ts',
      after: 'export function memberById',
      find: 'member.id === id',
      put: 'member.id === id || member.name === id',
    },
    {
      file: members,
      after: 'async function remove(',
      find: 'if (memberById(before, memberId) === undefined) return;',
      put: '',
    },
  ],
  [
    'I-13',
    'no voter is removed as a learner',
    {
      file: removal,
      after: 'export function mayRemoveLearner',
      find: "member.role === 'voter'",
      put: "member.id === ''",
    },
  ],
  ['I-13', 'a learner that somebody else added stays', { file: removal, find: 'isOurs(member, recorded), ', put: '' }],
  [
    'I-15',
    'no removal of a healthy voter while an alarm is active or versions differ',
    deletionEdit({ ...healthy, find: 'noAlarmOrUpgrade(etcd, staying),' }),
  ],
  [
    'I-15',
    'no removal of a failed member while etcd reports corrupt data',
    { ...failed, find: "cause === 'corrupt'", put: "member.id !== ''" },
    { ...failed, find: 'noCorruption({ members: otherVoters })', put: 'allowed' },
  ],
  [
    'I-18',
    'no removal of a healthy voter that leaves fewer voters than are wanted',
    deletionEdit({ ...healthy, find: 'isSizeSurplus(voters.length, wantedSize),' }),
  ],
  [
    'asked twice',
    'the guards are checked again right before a removal',
    { file: members, find: 'requireAllowed(mayRemove(before),', put: 'requireAllowed({ kind: "allowed" },' },
  ],
]);

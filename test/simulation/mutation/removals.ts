import { alwaysAllowEdit, deletionEdit, caughtBySmallStates, type Mutant } from './mutant.ts';

const removalFile = 'cluster/etcd/membership/removal.ts';
const membersFile = 'activities/etcd/members.ts';
const inHealthyVoterGuard = { file: removalFile, after: 'export function mayRemoveHealthyVoter' };
const inFailedVoterGuard = { file: removalFile, after: 'export function mayRemoveFailedVoter' };

/** Mutants of the guards on removing etcd members. */
export const removals: Mutant[] = caughtBySmallStates([
  [
    'I-01',
    'no removal of a failed member without a quorum',
    alwaysAllowEdit({
      ...inFailedVoterGuard,
      find: "hasQuorum({ members: [...otherVoters, { ...member, sync: 'unsynced' }] }),",
    }),
  ],
  [
    'I-01',
    'no removal of a learner without a quorum',
    {
      file: removalFile,
      after: 'export function mayRemoveLearner',
      find: 'hasQuorum(etcd));',
      put: 'allowed);',
    },
  ],
  [
    'I-02',
    'a quorum remains after the removal of a healthy voter',
    alwaysAllowEdit({
      ...inHealthyVoterGuard,
      find: "hasSyncedVoters({ rule: 'I-02', voters: after, needed, when, otherwise: 'writes would stop' }),",
    }),
  ],
  [
    'I-03',
    'etcd can survive one failure after the removal of a healthy voter',
    { ...inHealthyVoterGuard, find: 'needed: needed + 1,', put: 'needed,' },
  ],
  [
    'I-04',
    'no removal of a healthy voter while a learner exists',
    { ...inHealthyVoterGuard, find: 'learnersOf(etcd).length === 0', put: 'etcd.members.length > 0' },
  ],
  [
    'I-04',
    'no removal of a healthy voter until all voters have been in sync for 10 s since the last change',
    deletionEdit({ ...inHealthyVoterGuard, find: 'isStable(stableSeconds),' }),
  ],
  ['I-08', 'no removal of the leader', deletionEdit({ ...inHealthyVoterGuard, find: 'doesNotLead(etcd, memberId),' })],
  [
    'I-08',
    'a failed member is not removed as a healthy one',
    { ...inHealthyVoterGuard, find: "member.sync === 'unsynced'", put: "member.id === ''" },
  ],
  [
    'I-08',
    'a member that can’t be observed is not removed as a healthy member',
    { ...inHealthyVoterGuard, find: "member.sync === 'unknown'", put: "member.id === ''" },
  ],
  [
    'I-09',
    'removing a failed member requires a stated cause',
    { ...inFailedVoterGuard, find: "cause === 'none'", put: "member.id === ''" },
  ],
  [
    'I-09',
    'a failed member is given time to come back',
    { ...inFailedVoterGuard, find: 'failedSeconds < graceSeconds', put: "member.id === ''" },
  ],
  [
    'I-09',
    'a member in sync does not count as failed',
    { ...inFailedVoterGuard, find: "member.sync === 'synced'", put: "member.id === ''" },
  ],
  [
    'I-10',
    'no removal of the last voter, and a quorum remains after the removal of a healthy voter (I-02)',
    { ...inHealthyVoterGuard, find: 'voters.length < 2', put: 'voters.length < 1' },
    alwaysAllowEdit({
      ...inHealthyVoterGuard,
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
      file: membersFile,
      after: 'async function remove(',
      find: 'if (memberById(before, memberId) === undefined) return;',
      put: '',
    },
  ],
  [
    'I-13',
    'no voter is removed as a learner',
    {
      file: removalFile,
      after: 'export function mayRemoveLearner',
      find: "member.role === 'voter'",
      put: "member.id === ''",
    },
  ],
  [
    'I-13',
    'a learner that somebody else added stays',
    { file: removalFile, find: 'isOurs(member, recorded), ', put: '' },
  ],
  [
    'I-15',
    'no removal of a healthy voter while an alarm is active or versions differ',
    deletionEdit({ ...inHealthyVoterGuard, find: 'noAlarmOrUpgrade(etcd, staying),' }),
  ],
  [
    'I-15',
    'no removal of a failed member while etcd reports corrupt data',
    { ...inFailedVoterGuard, find: "cause === 'corrupt'", put: "member.id !== ''" },
    { ...inFailedVoterGuard, find: 'noCorruption({ members: otherVoters })', put: 'allowed' },
  ],
  [
    'I-18',
    'no removal of a healthy voter that leaves fewer voters than are wanted',
    deletionEdit({ ...inHealthyVoterGuard, find: 'isSizeSurplus(voters.length, wantedSize),' }),
  ],
  [
    'checked twice',
    'the guards are checked again right before a removal',
    { file: membersFile, find: 'requireAllowed(mayRemove(before),', put: 'requireAllowed({ kind: "allowed" },' },
  ],
]);

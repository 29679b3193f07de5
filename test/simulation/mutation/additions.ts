import { deletionEdit, caughtBySmallStates, type Mutant } from './mutant.ts';

const addition = 'cluster/etcd/membership/addition.ts';
const members = 'activities/etcd/members.ts';
const inMayAddLearner = { file: addition, after: 'export function mayAddLearner' };
const inMayPromote = { file: addition, after: 'export function mayPromote' };

/** Mutants of the guards on adding learners and promoting them. */
export const additions: Mutant[] = caughtBySmallStates([
  [
    'I-01',
    'no addition without a quorum, or while a voter is out of sync (I-06)',
    deletionEdit({ ...inMayAddLearner, find: 'hasQuorum(etcd),' }),
    deletionEdit({ ...inMayAddLearner, find: 'allVotersSynced(etcd),' }),
  ],
  [
    'I-02',
    'no promotion unless the current voters in sync are a quorum of the enlarged cluster',
    { ...inMayPromote, find: 'voters.total === 1 ? 1 : quorum(voters.total + 1)', put: '0' },
  ],
  ['I-04', 'no addition while a learner exists', deletionEdit({ ...inMayAddLearner, find: 'hasNoLearner(etcd),' })],
  [
    'I-04',
    'no addition until all voters have been in sync for 10 s since the last change',
    deletionEdit({ ...inMayAddLearner, find: 'isStable(stableSeconds),' }),
  ],
  [
    'I-06',
    'no addition while a voter is out of sync',
    deletionEdit({ ...inMayAddLearner, find: 'allVotersSynced(etcd),' }),
  ],
  [
    'I-07',
    'no promotion of a learner that lags',
    deletionEdit({ ...inMayPromote, find: 'isCaughtUp(etcd, learner),' }),
  ],
  [
    'I-07',
    'no promotion of a learner that was never started',
    { ...inMayPromote, find: "learner.name === ''", put: "learner.id === ''" },
  ],
  [
    'I-07',
    'no promotion of a learner whose directory belongs to another membership',
    { ...inMayPromote, find: "directory === 'differs'", put: "learner.id === ''" },
  ],
  [
    'I-07',
    'no promotion of a learner whose data directory can’t be observed',
    { ...inMayPromote, find: "directory === 'unknown'", put: "learner.id === ''" },
  ],
  [
    'I-07',
    'no promotion until the learner has been caught up for 2 s',
    { ...inMayPromote, find: 'caughtUpSeconds < caughtUpPauseSeconds', put: "learner.id === ''" },
  ],
  [
    'I-12',
    'no two members share a peer URL: the existing member is adopted (E-05)',
    { file: addition, find: 'return existing ? refused', put: "return existing?.id === '' ? refused" },
    { file: members, find: 'if (existing) return', put: 'if (before.clusterId === "") return' },
  ],
  [
    'I-17',
    'promotion requests go to the leader',
    { file: members, find: 'const leader = leaderOf(before);', put: 'const [leader] = before.members;' },
  ],
  [
    'I-15',
    'no addition while an alarm is active or versions differ',
    deletionEdit({ ...inMayAddLearner, find: 'noAlarmOrUpgrade(etcd, staying),' }),
  ],
  [
    'I-15',
    'no promotion while an alarm is active or versions differ',
    deletionEdit({ ...inMayPromote, find: 'noAlarmOrUpgrade(etcd, staying),' }),
  ],
  [
    'I-18',
    'no addition while there are more voters than declared',
    deletionEdit({ ...inMayAddLearner, find: 'isSizeWanted(votersOf(etcd), wantedSize, staying),' }),
  ],
  [
    'P10',
    'a voter that can’t be observed does not count as in sync',
    {
      file: 'cluster/etcd/quorum.ts',
      find: "synced: voters.filter(({ sync }) => sync === 'synced').length",
      put: "synced: voters.filter(({ sync }) => sync !== 'unsynced').length",
    },
  ],
  [
    'checked twice',
    'the safety rules are checked again right before an addition',
    {
      file: members,
      find: 'requireAllowed(mayAddLearner({ ...input, etcd: before }),',
      put: 'requireAllowed({ kind: "allowed" },',
    },
  ],
  [
    'checked twice',
    'the safety rules are checked again right before a promotion',
    {
      file: members,
      find: 'requireAllowed(mayPromote({ ...promotion, etcd: before }),',
      put: 'requireAllowed({ kind: "allowed" },',
    },
  ],
]);

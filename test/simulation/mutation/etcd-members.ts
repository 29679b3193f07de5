import { deletionEdit, caughtBySchedules, type Mutant } from './mutant.ts';

const steps = 'cluster/etcd/membership/membership-steps.ts';
const directory = 'cluster/etcd/directory.ts';
const etcdSteps = 'activities/etcd/steps/restart.ts';

/** Mutants of the guards in the multi-step sequences that stop, start, add and remove etcd members. */
export const etcdMembers: Mutant[] = caughtBySchedules([
  [
    'I-03',
    'no voter is stopped while another is out of sync, checked in decide() and right before the stop',
    {
      file: 'cluster/etcd/restarts.ts',
      find: "others.find(({ sync }) => sync !== 'synced')",
      put: "others.find(({ id }) => id === '')",
    },
    { file: 'cluster/etcd/restart.ts', after: "rule: 'I-03'", find: 'needed: quorum(voters.length)', put: 'needed: 0' },
  ],
  [
    'I-03',
    'decide() stops one voter at a time',
    {
      file: 'cluster/etcd/restarts.ts',
      find: "others.find(({ sync }) => sync !== 'synced')",
      put: "others.find(({ id }) => id === '')",
    },
    { file: 'cluster/etcd/restarts.ts', find: 'if (unproven !== undefined) return unproven;', put: '' },
  ],
  [
    'I-09',
    'removing a failed member takes priority over waiting for a learner',
    {
      file: 'cluster/etcd/membership/decide-membership.ts',
      find: 'failed !== undefined && failed.steps.length > 0',
      put: 'false as boolean',
    },
  ],
  [
    'I-08',
    'leadership is transferred before the leader stops, both in a separate call and right before the stop',
    { file: etcdSteps, find: 'leader?.node !== fromNode', put: "leader?.node !== '' || fromNode !== ''" },
  ],
  [
    'W-10',
    'a snapshot is taken before a member is added',
    deletionEdit({ file: steps, find: 'await activities.takeEtcdSnapshot(nodeMandate);' }),
  ],
  [
    'W-10',
    'a snapshot is taken before a member is removed',
    deletionEdit({ file: steps, find: 'await activities.takeEtcdSnapshot(removal);' }),
  ],
  [
    'W-05',
    'no member starts on an emptied data directory, checked in decide() and right before the start',
    { file: directory, find: "empty: refused('W-05'", put: "empty: true ? allowed : refused('W-05'" },
  ],
  [
    'W-05',
    'the data directory is checked again right before a member starts',
    {
      file: etcdSteps,
      find: "if (verdict.kind !== 'allowed') throw restartRefusedError(node",
      put: "if (node === '') throw restartRefusedError(node",
    },
  ],
  [
    'W-06',
    'members run from their settled spec',
    {
      file: 'cluster/etcd/membership/etcd-membership.ts',
      find: "if (membership.state === 'settled')",
      put: "if (membership.directory === '')",
    },
  ],
  [
    'W-06',
    'an existing container is started only if its spec can’t bootstrap a new cluster',
    {
      file: 'cluster/etcd/start.ts',
      find: "conditionOf(one.container) === 'stopped' && isSettledSpec(one.container?.spec ?? '')",
      put: "conditionOf(one.container) === 'stopped'",
    },
    { file: etcdSteps, find: "isSettledSpec(readLabels(container.labels).spec ?? '')", put: "container.id !== ''" },
  ],
  [
    'W-08',
    'a member is removed from etcd before its node is cleaned',
    { file: 'cluster/nodes/departing.ts', find: '?? whyEtcdBlocksRemoval(observation, name)', put: '' },
    {
      file: 'activities/nodes/departure.ts',
      find: "if (record.state === 'never' || record.memberships[node] === undefined) return;",
      put: 'if (record !== undefined) return;',
    },
  ],
  [
    'canary',
    'no learner gets an etcd spec that crashes',
    {
      file: 'cluster/etcd/membership/learner.ts',
      find: 'whyUnproven(input.members.filter((one) => one !== placement))',
      put: 'undefined as string | undefined',
    },
    { file: 'cluster/etcd/restarts.ts', find: 'if (unproven !== undefined) return unproven;', put: '' },
  ],
  [
    'P10',
    'a voter that can’t be observed does not count as in sync',
    {
      file: 'cluster/etcd/restarts.ts',
      find: "others.find(({ sync }) => sync !== 'synced')",
      put: "others.find(({ sync }) => sync === 'unsynced')",
    },
    {
      file: 'cluster/etcd/quorum.ts',
      find: "synced: voters.filter(({ sync }) => sync === 'synced').length",
      put: "synced: voters.filter(({ sync }) => sync !== 'unsynced').length",
    },
  ],
]);

import { caughtBySmallStates, type Mutant } from './mutant.ts';

const directory = 'cluster/etcd/directory.ts';

/** Mutants of the guards on etcd data directories. */
export const directories: Mutant[] = caughtBySmallStates([
  [
    'W-01',
    'the directory of a current member is not discarded',
    { file: directory, find: 'if (member)', put: 'if (member?.id === "")' },
  ],
  [
    'W-01',
    'the directory of another cluster is not discarded',
    {
      file: directory,
      find: "directory.clusterId === etcd.clusterId || dataLossApproved === 'yes'",
      put: "directory.clusterId !== ''",
    },
  ],
  [
    'W-03',
    'an unreadable directory is discarded only if no member has the node’s peer URL',
    { file: directory, find: 'if (owner)', put: 'if (owner?.id === "")' },
  ],
  [
    'W-03',
    'an unreadable directory is discarded only on a person’s order',
    {
      file: directory,
      after: 'function mayWipeUnidentified',
      find: "if (dataLossApproved === 'yes')",
      put: 'if (dataLossApproved !== undefined)',
    },
  ],
  [
    'W-04',
    'a member that was started before does not start on an empty directory',
    { file: directory, find: "member?.role === 'learner' && member.name === ''", put: "member?.role === 'learner'" },
  ],
  [
    'W-04',
    'a voter does not start on an empty directory',
    { file: directory, find: "member?.role === 'learner' && member.name === ''", put: 'member' },
  ],
  [
    'W-07',
    'the directory of a running process is not discarded',
    { file: directory, find: "if (container === 'running')", put: "if (etcd.clusterId === '')" },
  ],
  [
    'W-07',
    'a directory is not discarded while the state of its container is unknown',
    { file: directory, find: "if (container === 'unknown')", put: "if (etcd.clusterId === '')" },
  ],
]);

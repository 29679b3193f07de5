import { caughtByTest, type Mutant } from './mutant.ts';

const retire = 'activities/etcd/membership/retire.ts';
const snapshot = 'cluster/backups/snapshot.ts';
const etcd = 'cluster/components/specs/etcd.ts';
const retireTests = { project: 'unit', file: 'activities/etcd/membership/retire.test.ts' } as const;
const snapshotTests = { project: 'unit', file: 'activities/etcd/snapshot.test.ts' } as const;
const componentSpecTests = { project: 'unit', file: 'cluster/components/component-spec.test.ts' } as const;

/** Mutants of the guards on etcd's data: file operations and snapshot checks. Unit tests catch them; the model has too little detail. */
export const dataMutantsCaughtByTests: Mutant[] = [
  ...caughtByTest(
    {
      project: 'unit',
      file: 'cluster/nodes/destruction.test.ts',
      name: 'W-01: may the data of a current etcd member be discarded?',
    },
    [
      [
        'W-01',
        'a current member’s data is discarded only on a person’s order',
        { file: 'cluster/etcd/directory.ts', find: "if (cluster === 'wanted')", put: "if (container === 'running')" },
      ],
    ],
  ),
  ...caughtByTest({ ...retireTests, name: 'its directory is renamed into the trash, and nothing is deleted (W-02)' }, [
    [
      'W-02',
      'a directory is renamed, and not deleted',
      {
        file: retire,
        find: 'nodeAccess.files.renamePath({ from,',
        put: 'nodeAccess.files.removeTree(from); void ({ from,',
      },
    ],
  ]),
  ...caughtByTest(
    { project: 'unit', file: 'activities/nodes/destruction.test.ts', name: 'the data of a destroyed cluster' },
    [
      [
        'W-02',
        'a destroyed cluster’s data is deleted only if a person asks for a purge',
        { file: 'activities/nodes/destruction.ts', find: "data === 'purge'", put: 'data !== undefined' },
      ],
    ],
  ),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'activities/etcd/steps/restart.test.ts',
      name: 'when its container was created for the bootstrap (W-06)',
    },
    [
      [
        'W-06',
        'a member’s spec is checked again right before the start, and must be the settled spec',
        {
          file: 'activities/etcd/steps/restart.ts',
          find: "isSettledSpec(readLabels(container.labels).spec ?? '')",
          put: "container.id !== ''",
        },
      ],
    ],
  ),
  ...caughtByTest({ ...componentSpecTests, name: 'etcd does not start without its data directory' }, [
    [
      'W-06',
      'a member does not start without its directory',
      { file: etcd, find: "source_kind: 'required'", put: "source_kind: 'created'" },
    ],
  ]),
  ...caughtByTest(
    { ...componentSpecTests, name: 'after its first start, a member’s --initial-cluster does not list the member' },
    [
      [
        'W-06',
        'a settled member can’t come up on an empty directory',
        { file: etcd, find: 'peerUrl(loopback(address))', put: 'peerUrl(address)' },
      ],
    ],
  ),
  ...caughtByTest({ ...retireTests, name: 'its process is not stopped while the member is listed (W-08)' }, [
    [
      'W-08',
      'a member’s process is not stopped while the member is in etcd’s member list',
      {
        file: retire,
        after: 'export async function stopRemovedMember',
        find: 'checkMemberRemoved(await',
        put: '((..._: unknown[]) => allowed)(await',
      },
    ],
  ]),
  ...caughtByTest({ ...retireTests, name: 'it is not recorded as removed while the member is listed (W-08)' }, [
    [
      'W-08',
      'a member is not recorded as removed while it is in etcd’s member list',
      {
        file: retire,
        find: 'checkMemberRemoved(etcd, mandate.node, membership),',
        put: 'allowed,',
      },
    ],
  ]),
  ...caughtByTest({ ...retireTests, name: 'when its member is not recorded as removed (W-08)' }, [
    [
      'W-08',
      'a directory goes to the trash only after its member is recorded as removed',
      {
        file: 'activities/etcd/membership/record.ts',
        find: "membership === undefined || membership.state === 'removed'",
        put: "membership?.directory !== ''",
      },
    ],
  ]),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'activities/backups/restore-steps.test.ts',
      name: 'the previous directory is not touched (W-09)',
    },
    [
      [
        'W-09',
        'a snapshot is unpacked into a temporary directory, not the final one',
        {
          file: 'cluster/components/specs/etcd-restore.ts',
          find: 'unfinished: `${volume}/${directory}.unfinished`',
          put: 'unfinished: `${volume}/${directory}`',
        },
      ],
    ],
  ),
  ...caughtByTest(
    { project: 'unit', file: 'test/unit/etcd-calls.test.ts', name: 'no cluster is created from one member’s data' },
    [
      [
        'W-09',
        'etcd never runs with --force-new-cluster (the mutant adds the flag)',
        {
          file: etcd,
          find: "'--strict-reconfig-check=true',",
          put: "'--strict-reconfig-check=true', '--force-new-cluster',",
        },
      ],
    ],
  ),
  ...caughtByTest({ ...snapshotTests, name: 'is rejected and not kept (W-10)' }, [
    [
      'W-10',
      'an unreliable snapshot is rejected',
      { file: 'activities/etcd/snapshot.ts', find: "verdict.kind !== 'allowed'", put: "verdict.kind === 'unknown'" },
    ],
    [
      'W-10',
      'a snapshot has a checksum at its end',
      { file: snapshot, find: 'size % page === checksumBytes', put: 'size > 0' },
    ],
    [
      'W-10',
      'a snapshot’s checksum matches its content',
      { file: snapshot, find: "if (checksum === 'matches')", put: "if (checksum !== 'unknown')" },
    ],
    [
      'W-10',
      'a snapshot is not older than the previous snapshot',
      { file: snapshot, find: 'BigInt(revision) >= BigInt(previousRevision)', put: 'BigInt(revision) > 0n' },
    ],
    [
      'W-10',
      'no alarm was active when the snapshot was taken',
      { file: snapshot, find: 'facts.alarms.length === 0', put: 'facts.size > 0' },
    ],
  ]),
];

import { caughtByTest, type Mutant } from './mutant.ts';

const gateway = 'activities/etcd/gateway.ts';
const observe = 'activities/etcd/observe.ts';
const agreement = 'cluster/etcd/agreement.ts';
const remove = 'activities/etcd/membership/remove.ts';
const etcdCallTests = { project: 'unit', file: 'test/unit/etcd-calls.test.ts' } as const;
const membershipTests = { project: 'unit', file: 'cluster/etcd/membership/decide-membership.test.ts' } as const;
const removalTests = { project: 'unit', file: 'activities/etcd/membership/remove.test.ts' } as const;
const ruleTests = { project: 'unit', file: 'cluster/etcd/rules.test.ts' } as const;
const observeTests = { project: 'unit', file: 'activities/etcd/observe.test.ts' } as const;

/** Mutants of the membership guards that the model does not simulate: how etcd is called, and how its responses are interpreted. */
export const membershipMutantsCaughtByTests: Mutant[] = [
  ...caughtByTest({ ...etcdCallTests, name: 'members are only ever added as learners (I-05)' }, [
    ['I-05', 'nothing can add a voter', { file: gateway, find: 'isLearner: true', put: 'isLearner: false' }],
  ]),
  ...caughtByTest({ ...removalTests, name: 'when its node is declared again (I-09)' }, [
    [
      'I-09',
      'a declared control plane’s member is not removed just for being down',
      {
        file: remove,
        find: "manner !== 'lost-data' && isControlPlane",
        put: "manner === 'lost-data' && isControlPlane",
      },
    ],
  ]),
  ...caughtByTest({ ...removalTests, name: 'when the id belongs to a member on another node (I-11)' }, [
    [
      'I-11',
      'the member to remove belongs to the intended node',
      { file: remove, find: 'member.node !== node', put: "node === ''" },
    ],
  ]),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'activities/etcd/sync-tracker.test.ts',
      name: 'adding or removing a learner restarts all timers',
    },
    [
      [
        'I-12',
        'removing a learner restarts the wait before its peer URL may be reused',
        {
          file: 'activities/etcd/sync-tracker.ts',
          find: '...members.map(',
          put: "...members.filter(({ role }) => role === 'voter').map(",
        },
      ],
    ],
  ),
  ...caughtByTest({ ...membershipTests, name: 'a learner that this program did not add blocks every change (I-13)' }, [
    [
      'I-13',
      'decide() does not remove a learner that somebody else added: a person must handle it',
      {
        file: 'cluster/etcd/membership/learner.ts',
        find: 'return blocked(node, {',
        put: "return planMemberRemoval(input, learner, { manner: 'learner', because: label }) ?? blocked(node, {",
      },
      { file: 'cluster/etcd/membership/removal.ts', find: 'isOurs(member, recorded), ', put: '' },
    ],
  ]),
  ...caughtByTest({ ...membershipTests, name: 'a voter on an undeclared node is left for a person to handle (I-13)' }, [
    [
      'I-13',
      'decide() does not remove a voter that somebody else added: a person must handle it',
      { file: 'cluster/etcd/membership/surplus.ts', find: 'if (foreign)', put: "if (foreign?.id === '')" },
    ],
  ]),
  ...caughtByTest({ ...observeTests, name: 'one member reports a different member list' }, [
    [
      'I-14',
      'etcd is unobservable while members report different member lists',
      {
        file: observe,
        find: "if (agreement.kind === 'disagreed')",
        put: "if (agreement.kind === 'disagreed' && false)",
      },
    ],
    [
      'I-14',
      'the member lists that etcd members report are compared',
      { file: agreement, find: 'membershipKey(other) !== membershipKey(first)', put: 'first === undefined' },
    ],
  ]),
  ...caughtByTest({ ...observeTests, name: 'two clusters have the same number of answering members' }, [
    [
      'I-14',
      'if two etcd clusters have equally many responding members, neither counts as ours',
      { file: observe, find: 'if (rival === undefined)', put: 'if (best !== undefined)' },
    ],
  ]),
  ...caughtByTest({ ...observeTests, name: 'the only cluster that answers has none of our members' }, [
    [
      'I-14',
      'a cluster without our members is not ours',
      { file: observe, find: 'knownMembers === undefined || ', put: 'true || ' },
    ],
  ]),
  ...caughtByTest({ ...ruleTests, name: 'when one belongs to another cluster?' }, [
    [
      'I-14',
      'the cluster ids that etcd members report are compared',
      { file: agreement, find: 'other.clusterId !== first.clusterId', put: 'other.from === first.clusterId' },
      { file: agreement, find: 'membershipKey(other) !== membershipKey(first)', put: 'first === undefined' },
    ],
  ]),
  ...caughtByTest(
    { ...etcdCallTests, name: 'no member is defragmented, so no step has to wait for a defragmentation (I-15)' },
    [
      [
        'I-15',
        'members are never defragmented (the mutant adds the call)',
        {
          file: gateway,
          find: 'close: () => client.close(),',
          put: 'close: () => void client.maintenance.defragment(),',
        },
      ],
    ],
  ),
  ...caughtByTest({ ...etcdCallTests, name: 'on older servers the change would promote a learner (I-16)' }, [
    [
      'I-16',
      'peer URLs are never updated (the mutant adds the call)',
      {
        file: gateway,
        find: 'close: () => client.close(),',
        put: "close: () => void client.cluster.memberUpdate({ ID: '1', peerURLs: [] }),",
      },
    ],
  ]),
  ...caughtByTest({ ...ruleTests, name: 'may etcd end up with' }, [
    [
      'I-18',
      'etcd ends up only with 1, 3, 5 or 7 members',
      {
        file: 'cluster/etcd/membership/declared-size.ts',
        find: 'sizes.includes(controlPlanes)',
        put: 'controlPlanes > 0',
      },
    ],
  ]),
  ...caughtByTest({ project: 'unit', file: 'cluster/declaration/bad-nodes.test.ts', name: '4 control planes' }, [
    [
      'I-18',
      'an even number of control planes is not accepted',
      {
        file: 'cluster/declaration/rules/identity-rules.ts',
        find: "judgeClusterSize(count).kind !== 'allowed'",
        put: 'count === 0',
      },
    ],
  ]),
];

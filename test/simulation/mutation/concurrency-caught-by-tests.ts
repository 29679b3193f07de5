import { deletionEdit, caughtByTest, type Mutant } from './mutant.ts';

const fence = 'activities/fence.ts';
const records = 'activities/store/records.ts';
const transaction = 'activities/store/transaction.ts';
const requestsTest = { project: 'unit', file: 'client/reconcile/requests.test.ts' } as const;
const fenceTest = { project: 'unit', file: 'activities/fence.test.ts' } as const;
const freezeDetectorTest = { project: 'unit', file: 'activities/freeze-detector.test.ts' } as const;
const storeTest = { project: 'integration', file: 'test/integration/store.test.ts' } as const;

/**
 * Mutants of the guards that keep two operations from changing a cluster at once. These guards rely on Temporal, on the management etcd
 * and on the age of an activity attempt. The simulation fakes all three, so each mutant names an ordinary test that catches it.
 */
export const concurrencyGuardMutants: Mutant[] = [
  ...caughtByTest(
    {
      ...requestsTest,
      name: 'a running cluster workflow gets the request, and is never terminated or started twice (E-01)',
    },
    [
      [
        'E-01',
        'a request does not terminate the running cluster workflow',
        {
          file: 'client/reconcile/requests.ts',
          find: "workflowIdConflictPolicy: 'USE_EXISTING'",
          put: "workflowIdConflictPolicy: 'TERMINATE_EXISTING'",
        },
      ],
      [
        'E-01',
        'one cluster workflow per cluster',
        {
          file: 'client/reconcile/requests.ts',
          find: 'workflowId: clusterWorkflowId(cluster)',
          put: 'workflowId: randomUUID()',
        },
      ],
    ],
  ),
  ...caughtByTest(
    { ...requestsTest, name: 'a running campaign is found, and is never terminated or started twice (E-01)' },
    [
      [
        'E-01',
        'a new campaign does not terminate the running campaign',
        {
          file: 'client/session/campaign.ts',
          find: "earlier === 'found' ? 'USE_EXISTING'",
          put: "earlier === 'found' ? 'TERMINATE_EXISTING'",
        },
      ],
    ],
  ),
  ...caughtByTest(
    {
      project: 'workflow',
      file: 'test/workflow/operation.test.ts',
      name: 'on a paused cluster does nothing and reports the pause',
    },
    [
      [
        'E-07',
        'an operation starts no step on a paused cluster',
        deletionEdit({ file: 'workflows/reconcile/reconcile.workflow.ts', find: 'if (decision.paused) break;' }),
      ],
    ],
  ),
  ...caughtByTest({ project: 'workflow', file: 'test/workflow/entity.test.ts', name: 'a cancelled operation ends' }, [
    [
      'E-01',
      'one operation per cluster: the operation’s fixed workflow id acts as a lock',
      {
        file: 'workflows/reconcile/cluster.workflow.ts',
        find: 'workflowId: operationWorkflowId(cluster)',
        put: 'workflowId: wf.uuid4()',
      },
    ],
  ]),
  ...caughtByTest({ ...fenceTest, name: 'may not act after a newer operation has begun (E-02)' }, [
    [
      'E-02',
      'an activity with an outdated epoch must not act',
      deletionEdit({ file: fence, find: 'await epochs.assertCurrent(cluster, epoch);' }),
    ],
  ]),
  ...caughtByTest({ ...storeTest, name: 'is an older epoch refused once a newer one was taken?' }, [
    [
      'E-02',
      'no two operations get the same epoch',
      {
        file: transaction,
        find: 'unchanged(key, found?.version)',
        put: "[key, 'Mod', '>', -1]",
      },
    ],
  ]),
  ...caughtByTest(
    {
      ...storeTest,
      name: 'a record is written only under the current epoch, and only if it is unchanged since it was read',
    },
    [
      [
        'E-03',
        'the member record is written only if it is unchanged since it was read',
        {
          file: records,
          find: '[unchanged(key, version), guard.condition]',
          put: '[guard.condition]',
        },
      ],
      [
        'E-03',
        'the member record is written under the current epoch only',
        {
          file: records,
          find: '[unchanged(key, version), guard.condition]',
          put: '[unchanged(key, version)]',
        },
      ],
      [
        'E-03',
        'records of nodes are written under the current epoch only',
        {
          file: 'activities/store/epoch.ts',
          find: 'underEpoch(connection, cluster, epoch).condition',
          put: "[clusterKeys(cluster).epoch, 'Value', '!=', '']",
        },
      ],
    ],
  ),
  ...caughtByTest(
    { ...storeTest, name: 'the first reboot request for a node is kept, and a cancelled request is no longer updated' },
    [
      [
        'E-03',
        'a record is updated under the current epoch only',
        deletionEdit({ file: transaction, find: ', ...guarded' }),
      ],
    ],
  ),
  ...caughtByTest({ ...fenceTest, name: 'may not act in the last five seconds before its timeout (E-04)' }, [
    [
      'E-04',
      'an activity attempt must not act in the last seconds before its timeout',
      { file: fence, find: '>= info.startToCloseTimeoutMs - marginMilliseconds', put: '>= info.startToCloseTimeoutMs' },
    ],
  ]),
  ...caughtByTest({ ...fenceTest, name: 'may not act after it was cancelled (E-04)' }, [
    [
      'E-04',
      'an attempt that was cancelled does nothing',
      { file: fence, find: 'cancellationSignal.aborted || ', put: '' },
    ],
  ]),
  ...caughtByTest({ ...freezeDetectorTest, name: 'but not after the worker was frozen' }, [
    [
      'E-04',
      'an activity attempt must not act after its worker was frozen',
      { file: 'activities/freeze-detector.ts', find: 'at - state.last > maxHeartbeatGapMs', put: 'false as boolean' },
    ],
  ]),
  ...caughtByTest({ ...fenceTest, name: 'may not act if it became too old while the epoch was read (E-04)' }, [
    [
      'E-04',
      'an attempt’s age is checked again after the epoch is read',
      deletionEdit({ file: fence, after: 'assertCurrent(cluster, epoch);', find: 'throwIfAttemptOutdated(cluster);' }),
    ],
  ]),
  ...caughtByTest(
    {
      project: 'unit',
      file: 'activities/reconcile/operation.test.ts',
      name: 'every observation reads whether the cluster is paused',
    },
    [
      [
        'E-07',
        'every observation reads whether the cluster is paused',
        deletionEdit({
          file: 'activities/reconcile/operation.ts',
          find: '...(paused && { paused: { by: paused.by, because: paused.because } }),',
        }),
      ],
    ],
  ),
];

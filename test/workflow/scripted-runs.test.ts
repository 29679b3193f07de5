/**
 * Records the histories that no other workflow test records; replay.test.ts replays them. To add one, add a run below and run this file
 * with CKE_RECORD_HISTORIES=1. Only runs without a history are started. A run of 200 polls takes about 20 minutes.
 */
import { Context } from '@temporalio/activity';
import type { WorkflowExecutionStatusName, WorkflowHandle } from '@temporalio/client';
import { expect, test } from 'vitest';
import type { Activities } from '../../activities/contracts/activities.ts';
import type { KeyChangeCheckResult } from '../../activities/contracts/campaigns.ts';
import { defaultImages } from '../../cluster/declaration/images.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Notification, Subscription } from '../../cluster/notifications/notification.ts';
import type * as workflows from '../../workflows/index.ts';
import { isRecorded, isToBeRecorded, recordHistory } from './record.ts';
import { scriptActivities } from './script.ts';
import { until, withTestCluster } from './test-cluster.ts';

type Workflows = typeof workflows;

interface Course {
  /** Other activities do nothing. */
  activities?: Partial<Activities>;
  /** The cluster's workflow is running, so that signals to it arrive. */
  withEntity?: true;
  /** Cancels the workflow at its first timer, or once it has scheduled this activity. */
  cancelAt?: 'timer' | keyof Activities;
  /** Defaults to CANCELLED with `cancelAt`, and otherwise to COMPLETED. */
  ends?: WorkflowExecutionStatusName;
}

interface Run extends Course {
  type: keyof Workflows;
  name: string;
  input: object;
}

function run<Type extends keyof Workflows, Input extends Parameters<Workflows[Type]>[0]>(
  type: Type,
  name: string,
  input: (cluster: string) => Input,
  course: Course = {},
): Run {
  return { type, name, input: input(clusterOf({ type, name })), ...course };
}

const clusterOf = ({ type, name }: Pick<Run, 'type' | 'name'>): string => `${type.toLowerCase()}-${name}`;

/** An activity that returns or throws these answers in turn, and then repeats the last one. */
function answers<const List extends unknown[]>(...list: List): () => Promise<Exclude<List[number], CkeError>> {
  return async () => {
    const answer = list.length > 1 ? list.shift() : list[0];
    if (answer instanceof CkeError) throw answer;
    return answer as Exclude<List[number], CkeError>;
  };
}

const refusal = new CkeError({ code: 'InvalidRequest', message: 'it is refused', remedy: 'never' });
const outage = new CkeError({ code: 'NodeUnreachable', message: 'no answer', remedy: 'retry' });
const refuses = answers(refusal);
const hangs = (): Promise<never> => Context.current().cancelled;
const refusesOn =
  <const Answer>(failingNode: string, answer: Answer) =>
  async ({ node }: { node: string }) => {
    if (node === failingNode) throw refusal;
    return answer;
  };

const [by, because, at] = ['alice', 'the script says so', '2026-01-01T00:00:00.000Z'];
const workers = (count: number) => Array.from({ length: count }, (_none, index) => `w-${index + 1}`);
const inStage = <const Stage>(stage: Stage, isNext = false) => ({ stage, because, isNext });
const [goingOn, done] = [{ state: 'going on', because } as const, { state: 'done', because } as const];
const webhooks: Subscription[] = [{ name: 'chat', events: ['failed'] }];
const stories: Notification[] = [{ event: 'failed', keys: ['a'], title: 'it failed', lines: [because] }];
const backup = { at, clusterId: 'c', revision: '10', bytes: 10, place: 'm:/a.db' };

const named = (cluster: string) => ({ cluster });
const asked = (cluster: string) => ({ cluster, by });
const reboot = (cluster: string) => ({ cluster, by, node: 'w-1' });
const repair = (cluster: string) => ({ cluster, by, machine: 'w-1', operation: 'reset', machineType: 'a' });
const replacement = (cluster: string) => ({ cluster, by, old: 'cp-1', replacement: 'cp-4', text: '', baseRevision: 1 });
const rotation = (cluster: string) => ({ cluster, of: 'etcd-peer' as const, wish: { by, without: [] } });
const destruction = (cluster: string) => ({ cluster, by, data: 'trash' as const });
const pull = (count: number) => (cluster: string) => ({
  cluster,
  revision: 1,
  nodes: workers(count),
  images: defaultImages('1.34.1'),
});

const askForRenewal = answers({ generation: 2 });
const acceptDeclaration = answers({ revision: 2 });
const beginKeyChange = answers({ change: 'secretbox key-1 → secretbox key-2' });
const beginDestruction = (count: number) => async () => ({
  epoch: 7,
  revision: 3,
  data: 'trash' as const,
  workers: workers(count),
  controlPlanes: ['cp-1'],
});
const keys = (
  state: KeyChangeCheckResult['state'],
  stage: NonNullable<KeyChangeCheckResult['stage']>,
  servers: KeyChangeCheckResult['servers'] = 'open',
): KeyChangeCheckResult => ({ state, stage, servers, because });
const keysDone: KeyChangeCheckResult = { state: 'done', servers: 'complete', because };
const rotating = {
  stage: 'trust-both' as const,
  direction: 'forward' as const,
  pods: 'ask' as const,
  from: 'root-1',
  to: 'root-2',
  by,
  startedAt: at,
  since: at,
  without: [],
};
const rotationOver = { state: 'over' as const, missing: [], more: 0 };
const rotationWaits = { state: 'going on' as const, rotation: rotating, missing: [because], more: 0 };

const runs: Run[] = [
  run('watch', 'continued-as-new', named, {
    activities: { watchCluster: answers(undefined, refusal) },
    ends: 'CONTINUED_AS_NEW',
  }),
  run('watch', 'cancelled', (cluster) => ({ cluster, begun: 'again' as const }), {
    activities: { watchCluster: hangs },
    cancelAt: 'watchCluster',
  }),

  run('rebootNode', 'done', reboot, {
    withEntity: true,
    activities: {
      lookAtReboot: answers(inStage('queued', true), inStage('draining'), inStage('rebooting'), inStage('done')),
    },
  }),
  run('rebootNode', 'refused', reboot, { activities: { askForReboot: refuses }, ends: 'FAILED' }),
  run('rebootNode', 'check-fails', reboot, {
    activities: { lookAtReboot: answers(inStage('draining'), refusal) },
    ends: 'FAILED',
  }),
  run('rebootNode', 'cancelled', reboot, {
    withEntity: true,
    activities: { lookAtReboot: answers(inStage('postponed')) },
    cancelAt: 'timer',
  }),
  run('rebootNode', 'cancelled-while-asking', reboot, {
    activities: { askForReboot: hangs },
    cancelAt: 'askForReboot',
  }),
  run(
    'rebootNode',
    'carried',
    (cluster) => ({ ...reboot(cluster), carried: { stage: 'rebooting' as const, because } }),
    {
      activities: { lookAtReboot: answers(inStage('rebooting'), inStage('done')) },
    },
  ),

  run('repairNode', 'succeeded', repair, {
    withEntity: true,
    activities: { lookAtRepair: answers(inStage('draining', true), inStage('repairing'), inStage('succeeded')) },
  }),
  run('repairNode', 'check-fails', repair, { activities: { lookAtRepair: refuses }, ends: 'FAILED' }),
  run('repairNode', 'cancelled', repair, {
    withEntity: true,
    activities: { lookAtRepair: answers(inStage('queued')) },
    cancelAt: 'timer',
  }),
  run('repairNode', 'cancelled-in-check', repair, { activities: { lookAtRepair: hangs }, cancelAt: 'lookAtRepair' }),
  run('repairNode', 'carried', (cluster) => ({ ...repair(cluster), carried: { stage: 'queued' as const, because } }), {
    activities: { lookAtRepair: answers(inStage('repairing'), inStage('failed')) },
  }),

  run('changeSecretsKey', 'stages', asked, {
    withEntity: true,
    activities: {
      beginKeyChange,
      advanceKeyChange: answers(
        keys('waiting', 'adding'),
        keys('moved', 'leading'),
        keys('moved', 'rewriting'),
        keys('waiting', 'rewriting'),
        keys('waiting', 'rewriting', 'complete'),
        keys('moved', 'dropping'),
        keysDone,
      ),
      rewriteSecrets: answers(
        { cluster: 'c', looked: 5, rewritten: 5, after: '/registry/secrets/a' },
        { cluster: 'c', looked: 9, rewritten: 9 },
        { cluster: 'c', looked: 9, rewritten: 0 },
      ),
    },
  }),
  run('changeSecretsKey', 'goes-on-after-failures', asked, {
    activities: {
      beginKeyChange: answers(outage, outage, outage, { change: 'identity → secretbox key-1' }),
      advanceKeyChange: answers(refusal, keysDone),
    },
  }),
  run('changeSecretsKey', 'refused', asked, { activities: { beginKeyChange: refuses }, ends: 'FAILED' }),
  run('changeSecretsKey', 'cancelled', asked, {
    activities: { beginKeyChange, advanceKeyChange: answers(keys('waiting', 'adding')) },
    cancelAt: 'timer',
  }),
  run('changeSecretsKey', 'cancelled-in-check', asked, {
    activities: { beginKeyChange, advanceKeyChange: hangs },
    cancelAt: 'advanceKeyChange',
  }),
  run('changeSecretsKey', 'carried', (cluster) => ({ cluster, by, carried: { stage: 'dropping' as const, because } }), {
    activities: { advanceKeyChange: answers(keys('waiting', 'dropping'), keysDone) },
  }),

  run('rotateCertificates', 'done', asked, {
    withEntity: true,
    activities: { askForRenewal, lookAtRenewal: answers(goingOn, goingOn, done) },
  }),
  run('rotateCertificates', 'check-fails', reboot, {
    activities: { askForRenewal, lookAtRenewal: answers(goingOn, refusal) },
    ends: 'FAILED',
  }),
  run('rotateCertificates', 'cancelled', asked, {
    activities: { askForRenewal, lookAtRenewal: answers(goingOn) },
    cancelAt: 'timer',
  }),
  run(
    'rotateCertificates',
    'carried',
    (cluster) => ({ cluster, by, carried: { stage: 'reconciling' as const, because, generation: 2 } }),
    {
      activities: { lookAtRenewal: answers(goingOn, done) },
    },
  ),

  run('replaceNode', 'check-fails', replacement, {
    activities: { acceptDeclaration, lookAtReplacement: answers(goingOn, refusal) },
    ends: 'FAILED',
  }),
  run(
    'replaceNode',
    'carried',
    (cluster) => ({ ...replacement(cluster), carried: { stage: 'reconciling' as const, because, revision: 2 } }),
    {
      activities: { lookAtReplacement: answers(goingOn, done) },
    },
  ),

  run('rotateAuthority', 'approved-and-goes-on-after-failures', rotation, {
    activities: {
      missingForRotation: answers(because, because, undefined),
      beginRotation: answers(outage, outage, outage, rotating),
      lookAtRotation: answers(refusal, rotationWaits, rotationOver),
    },
  }),
  run('rotateAuthority', 'cancelled', rotation, {
    activities: { beginRotation: answers(rotating), lookAtRotation: answers(rotationWaits) },
    cancelAt: 'timer',
  }),
  run(
    'rotateAuthority',
    'carried',
    (cluster) => ({
      ...rotation(cluster),
      carried: { to: 'root-2', progress: { stage: 'trust-both' as const, missing: [], more: 0 } },
    }),
    {
      activities: { lookAtRotation: answers(rotationWaits, rotationOver) },
    },
  ),

  run('destroyCluster', 'one-node-left', destruction, {
    withEntity: true,
    activities: { beginDestruction: beginDestruction(2), removeFiles: refusesOn('w-1', undefined) },
    ends: 'CONTINUED_AS_NEW',
  }),
  run(
    'destroyCluster',
    'carried',
    (cluster) => ({ ...destruction(cluster), carried: { cleaned: ['w-1'], left: [{ node: 'w-2', because }] } }),
    {
      activities: { beginDestruction: beginDestruction(2) },
    },
  ),
  run('destroyCluster', 'cancelled', destruction, {
    activities: { beginDestruction: beginDestruction(2), removeContainer: hangs },
    cancelAt: 'removeContainer',
  }),

  run('pullImages', 'one-node-fails', pull(12), { activities: { bringImages: refusesOn('w-2', { pulled: 1 }) } }),
  run('pullImages', 'cancelled', pull(2), { activities: { bringImages: hangs }, cancelAt: 'bringImages' }),

  run('notify', 'one-webhook-fails', (cluster) => ({ cluster, at, stories: [...stories, ...stories], webhooks }), {
    activities: { tellWebhook: answers(refusal, undefined) },
    ends: 'FAILED',
  }),
  run('backUpEtcd', 'copied', named, {
    activities: { backUpEtcd: answers({ outcome: 'kept', backup, copy: 'to come' }), copyBackup: answers(backup) },
  }),
  run('backUpEtcd', 'failed', named, {
    activities: { backUpEtcd: refuses, recordFailedBackup: answers(webhooks) },
    ends: 'FAILED',
  }),
  run('restoreDrill', 'failed', named, {
    activities: { restoreForTest: refuses, recordFailedDrill: answers(webhooks) },
    ends: 'FAILED',
  }),
  run('applyInventory', 'starts-a-repair', named, {
    activities: {
      applyInventory: async ({ cluster }) => ({
        run: { at, outcome: 'unchanged', machines: 3, reasons: [] },
        stories,
        webhooks,
        repairs: [repair(cluster), repair(cluster)],
      }),
      lookAtRepair: answers(inStage('queued')),
    },
  }),
  run('applyInventory', 'failed', named, {
    activities: {
      applyInventory: refuses,
      recordFailedInventory: answers({ run: { at, outcome: 'failed', because }, stories, webhooks }),
    },
    ends: 'FAILED',
  }),
  run('vaultUpkeep', 'done', named, { activities: { renewSecretId: answers({ secretId: 'kept' }) } }),
  run('sshKeyWorkflow', 'one-server-fails', (cluster) => ({ cluster, change: 'authorise' as const }), {
    activities: {
      serversOfSshKey: async () => ({ servers: workers(2), own: [] }),
      authoriseNextKey: refusesOn('w-1', undefined),
    },
  }),
  run('writeForPerson', 'end-of-a-reboot', (cluster) => ({ ...reboot(cluster), write: 'end of a reboot' as const })),
  run('restoreEtcdWorkflow', 'done', (cluster) => ({ cluster, by, place: backup.place, loss: 'accepted' as const })),
  run('recoverEtcdWorkflow', 'done', (cluster) => ({ cluster, by, from: 'cp-1' })),
  run('survivorsWorkflow', 'done', asked),
  run('etcdUserWorkflow', 'done', (cluster) => ({ cluster, user: 'app', role: 'app', prefix: '/app/' })),
  run('planFromInventory', 'done', asked),
  run('planFromTemplate', 'done', (cluster) => ({ cluster, by, text: '' })),
  run('planWorkflow', 'done', named),
  run('observeWorkflow', 'done', named),
  run('certificatesWorkflow', 'done', named),
  run('checkFilesWorkflow', 'done', named),

  ...[
    run('rebootNode', 'full-run', reboot, { activities: { lookAtReboot: answers(inStage('rebooting')) } }),
    run('repairNode', 'full-run', repair, { activities: { lookAtRepair: answers(inStage('repairing')) } }),
    run('changeSecretsKey', 'full-run', asked, {
      activities: { beginKeyChange, advanceKeyChange: answers(keys('waiting', 'adding')) },
    }),
    run('rotateCertificates', 'full-run', asked, { activities: { askForRenewal, lookAtRenewal: answers(goingOn) } }),
    run('replaceNode', 'full-run', replacement, {
      activities: { acceptDeclaration, lookAtReplacement: answers(goingOn) },
    }),
    run('rotateAuthority', 'full-run', rotation, {
      activities: { beginRotation: answers(rotating), lookAtRotation: answers(rotationWaits) },
    }),
    run('rotateAuthority', 'full-run-without-approval', rotation, {
      activities: { missingForRotation: answers(because) },
    }),
    run('pullImages', 'full-run', pull(201), { activities: { bringImages: answers({ pulled: 1 }) } }),
  ].map((full): Run => ({ ...full, ends: 'CONTINUED_AS_NEW' })),
];

async function cancelWhenDue(handle: WorkflowHandle, cancelAt: NonNullable<Run['cancelAt']>): Promise<void> {
  await until(`the workflow has reached ${cancelAt}`, async () =>
    (await handle.fetchHistory()).events?.find((event) =>
      cancelAt === 'timer'
        ? event.timerStartedEventAttributes
        : event.activityTaskScheduledEventAttributes?.activityType?.name === cancelAt,
    ),
  );
  await handle.cancel();
}

test.concurrent.for(runs.filter(isToBeRecorded))(
  'records $type $name',
  { timeout: 3_600_000, retry: 0 },
  async ({ type, name, input, activities = {}, withEntity, cancelAt, ends }) => {
    const scripted = scriptActivities({ overrides: activities });
    await withTestCluster(clusterOf({ type, name }), scripted, async (testCluster) => {
      const { client, cluster, taskQueue } = testCluster;
      if (withEntity) await testCluster.waitForTicket(await testCluster.request());
      const workflowId = `cluster/${cluster}/recorded`;
      const started = await client.workflow.start(type, { workflowId, taskQueue, args: [input] });
      const runId = started.firstExecutionRunId;
      const firstRun = client.workflow.getHandle(workflowId, runId, { followRuns: false });
      if (cancelAt) await cancelWhenDue(firstRun, cancelAt);
      await firstRun.result().catch(() => undefined);
      expect((await firstRun.describe()).status.name).toBe(ends ?? (cancelAt ? 'CANCELLED' : 'COMPLETED'));
      await recordHistory({ type, name, workflowId, runId });
      await started.terminate().catch(() => undefined);
    });
  },
);

test('every scripted run has a history', () => {
  expect(runs.filter((one) => !isRecorded(one)).map(({ type, name }) => `${type}/${name}`)).toEqual([]);
});

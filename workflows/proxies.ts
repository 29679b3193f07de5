import { proxyActivities, type ActivityFunction, type ActivityOptions } from '@temporalio/workflow';
import type {
  ApprovalActivities,
  BackupActivities,
  DrillActivities,
  ImageActivities,
  OperationActivities,
  RestoreActivities,
  RecoveryActivities,
  VaultUpkeepActivities,
  ViewActivities,
} from '../activities/contracts/operations.ts';
import type { EtcdUserActivities, SshKeyActivities } from '../activities/contracts/access.ts';
import type {
  CampaignActivities,
  DismantlingActivities,
  EncryptionActivities,
  RotationActivities,
} from '../activities/contracts/campaigns.ts';
import type { InventoryActivities } from '../activities/contracts/inventory.ts';
import type { PeopleActivities } from '../activities/contracts/people.ts';
import type { StepActivities } from '../activities/contracts/steps.ts';
import { watchQueue } from './contracts.ts';
import { summaryOf, type ActivityPlace } from './summaries.ts';

/** Time without a heartbeat after which a worker counts as crashed. Every activity sends a heartbeat every two seconds. */
const heartbeatTimeout = '10 seconds';

/**
 * Attempts per activity. The limit is high, because attempts whose worker crashed count as well. Activities that throw an error are given
 * up much sooner (asActivities), and errors with the remedy `never` are not retried at all.
 */
const retry = {
  initialInterval: '500 ms',
  backoffCoefficient: 2,
  maximumInterval: '5 seconds',
  maximumAttempts: 40,
} as const;

type LookingActivities = OperationActivities &
  ApprovalActivities &
  CampaignActivities &
  PeopleActivities &
  ViewActivities &
  VaultUpkeepActivities &
  Pick<DismantlingActivities, 'beginDestruction' | 'concludeDestruction'>;

/** A new worker's first look at 5,000 nodes takes about a minute, most of it for logins. */
const looking = proxyActivities<LookingActivities>({
  startToCloseTimeout: '5 minutes',
  heartbeatTimeout,
  retry,
});

/** Few retries, because campaigns report what blocks them and then try again themselves. */
const trying = proxyActivities<
  RotationActivities & EncryptionActivities & SshKeyActivities & EtcdUserActivities & InventoryActivities
>({
  startToCloseTimeout: '2 minutes',
  heartbeatTimeout,
  retry: { ...retry, maximumAttempts: 3 },
});

/** Like `trying`, with time to download a snapshot from a bucket. */
const restoring = proxyActivities<RestoreActivities>({
  startToCloseTimeout: '2 hours',
  heartbeatTimeout,
  retry: { ...retry, maximumAttempts: 3 },
});

/** Time for one attempt on a slow node. Waiting for a healthy component ends by itself after 45 seconds. */
const acting = proxyActivities<StepActivities & DismantlingActivities>({
  startToCloseTimeout: '2 minutes',
  heartbeatTimeout,
  retry,
});

/** These activities run commands from the declaration. The declaration sets the timeouts of those commands. */
const runCommands = ['rebootMachine', 'checkBoot', 'checkRepair', 'repairMachine'] as const;

const commanding = proxyActivities<Pick<StepActivities, (typeof runCommands)[number]>>({
  startToCloseTimeout: '1 day',
  heartbeatTimeout,
  retry,
});

/** These activities may have to pull an image first. */
const mayPull = ['pullImages', 'replaceContainer', 'restartMember', 'restoreDirectory'] as const;

/** Images may come over a slow line. */
const pulling = proxyActivities<Pick<StepActivities, (typeof mayPull)[number]> & ImageActivities>({
  startToCloseTimeout: '30 minutes',
  heartbeatTimeout,
  retry,
});

/** Time to take a snapshot of several gigabytes, and to copy it over a slow line. */
const backing = proxyActivities<BackupActivities & DrillActivities & RecoveryActivities>({
  startToCloseTimeout: '2 hours',
  heartbeatTimeout,
  retry: { ...retry, backoffCoefficient: 3, maximumInterval: '5 minutes' },
});

type Proxied = Record<string, ActivityFunction & { executeWithOptions(options: object, args: unknown[]): unknown }>;

/** Activities with summaries for the Web UI's timeline: what each does, and where. */
function summarised<T extends object>(choose: (name: string) => object, options: ActivityOptions = {}): T {
  const call = (name: string) => (input: ActivityPlace) => {
    const activity = (choose(name) as Proxied)[name];
    if (activity === undefined) throw new TypeError(`there is no activity ${name}`);
    return activity.executeWithOptions({ ...options, summary: summaryOf(name, input) }, [input]);
  };
  return new Proxy({} as T, { get: (_none, name: string) => call(name) });
}

export const lookingActivities = summarised<LookingActivities>(() => looking);

/** Runs on the worker that watches a large cluster. Fails with a timeout of the type SCHEDULE_TO_START if no worker watches it. */
export const onWatchingWorker = (cluster: string): Pick<OperationActivities, 'observeAndDecide'> =>
  summarised(() => looking, { taskQueue: watchQueue(cluster), scheduleToStartTimeout: '3 seconds' });

/** No retries: if a share fails, the deciding worker queries that share's nodes itself. */
export const shareActivities = summarised<Pick<OperationActivities, 'lookAtShare'>>(() => looking, {
  retry: { maximumAttempts: 1 },
});

export const rotationActivities = summarised<RotationActivities & EncryptionActivities>(() => trying);

export const etcdUserActivities = summarised<EtcdUserActivities>(() => trying);

export const inventoryActivities = summarised<InventoryActivities>(() => trying);

export const restoreActivities = summarised<RestoreActivities>(() => restoring);

export const recoveryActivities = summarised<RecoveryActivities>(() => backing);

export const sshKeyActivities = summarised<SshKeyActivities>(() => trying);

export const stepActivities = summarised<StepActivities>((name) => {
  if (runCommands.some((one) => one === name)) return commanding;
  return mayPull.some((one) => one === name) ? pulling : acting;
});

export const imageActivities = summarised<ImageActivities>(() => pulling);

export const backupActivities = summarised<BackupActivities>(() => backing);

export const drillActivities = summarised<DrillActivities>(() => backing);

export const dismantlingActivities = summarised<DismantlingActivities>(() => acting);

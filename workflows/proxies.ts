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
import type { StepActivities } from '../cluster/reconcile/step-activities.ts';
import { watchQueue } from './contracts.ts';
import { summaryOf, type ActivitySummaryInput } from './summaries.ts';

/** Time without a heartbeat after which a Temporal worker counts as crashed. Activities send a heartbeat every two seconds. */
const heartbeatTimeout = '10 seconds';

/**
 * The retry policy of activities. `maximumAttempts` is high because a worker crash also uses up an attempt. If the activity itself
 * throws, the wrapper in activities/activity.ts allows far fewer attempts. Errors with the remedy `never` are not retried at all.
 */
const retry = {
  initialInterval: '500 ms',
  backoffCoefficient: 2,
  maximumInterval: '5 seconds',
  maximumAttempts: 40,
} as const;

type GeneralActivities = OperationActivities &
  ApprovalActivities &
  CampaignActivities &
  PeopleActivities &
  ViewActivities &
  VaultUpkeepActivities &
  Pick<DismantlingActivities, 'beginDestruction' | 'concludeDestruction'>;

/** The timeout allows for observing 5,000 nodes after a Temporal worker has started. That takes about a minute, mostly for SSH logins. */
const generalProxy = proxyActivities<GeneralActivities>({
  startToCloseTimeout: '5 minutes',
  heartbeatTimeout,
  retry,
});

/** These activities get few attempts, because the calling workflows report the failure and then retry on their own. */
const fewAttemptsProxy = proxyActivities<
  RotationActivities & EncryptionActivities & SshKeyActivities & EtcdUserActivities & InventoryActivities
>({
  startToCloseTimeout: '2 minutes',
  heartbeatTimeout,
  retry: { ...retry, maximumAttempts: 3 },
});

/** These activities get few attempts, and a timeout long enough to download a snapshot from a bucket. */
const restoreProxy = proxyActivities<RestoreActivities>({
  startToCloseTimeout: '2 hours',
  heartbeatTimeout,
  retry: { ...retry, maximumAttempts: 3 },
});

/**
 * The timeout allows for one attempt on a slow node, where a helper container may run for six minutes. An activity that waits for a
 * component to be healthy gives up after 45 seconds.
 */
const stepProxy = proxyActivities<StepActivities & DismantlingActivities>({
  startToCloseTimeout: '7 minutes',
  heartbeatTimeout,
  retry,
});

/** These activities run commands from the declaration. The declaration sets the timeouts of those commands. */
const commandActivityNames = ['rebootMachine', 'checkBoot', 'checkRepair', 'repairMachine'] as const;

const commandProxy = proxyActivities<Pick<StepActivities, (typeof commandActivityNames)[number]>>({
  startToCloseTimeout: '1 day',
  heartbeatTimeout,
  retry,
});

/** These activities may have to pull an image first. */
const pullingActivityNames = [
  'pullImages',
  'installCniConfiguration',
  'replaceContainer',
  'restartMember',
  'restoreDirectory',
] as const;

/** The timeout allows for pulling images over a slow network. */
const imagePullProxy = proxyActivities<Pick<StepActivities, (typeof pullingActivityNames)[number]> & ImageActivities>({
  startToCloseTimeout: '30 minutes',
  heartbeatTimeout,
  retry,
});

/** The timeout allows for taking a snapshot of several gigabytes and copying it over a slow network. */
const backupProxy = proxyActivities<BackupActivities & DrillActivities & RecoveryActivities>({
  startToCloseTimeout: '2 hours',
  heartbeatTimeout,
  retry: { ...retry, backoffCoefficient: 3, maximumInterval: '5 minutes' },
});

type ActivitiesByName = Record<
  string,
  ActivityFunction & { executeWithOptions(options: object, args: unknown[]): unknown }
>;

/**
 * Returns activity proxies that add a summary to each call. The Web UI's timeline shows the summary: what the activity does, and where.
 */
function withSummaries<T extends object>(proxyFor: (name: string) => object, options: ActivityOptions = {}): T {
  const call = (name: string) => (input: ActivitySummaryInput) => {
    const activity = (proxyFor(name) as ActivitiesByName)[name];
    if (activity === undefined) throw new TypeError(`there is no activity ${name}`);
    return activity.executeWithOptions({ ...options, summary: summaryOf(name, input) }, [input]);
  };
  return new Proxy({} as T, { get: (_none, name: string) => call(name) });
}

export const generalActivities = withSummaries<GeneralActivities>(() => generalProxy);

/** Runs `observeAndDecide` on the Temporal worker that watches a large cluster. Times out (SCHEDULE_TO_START) if there is none. */
export const onWatchingWorker = (cluster: string): Pick<OperationActivities, 'observeAndDecide'> =>
  withSummaries(() => generalProxy, { taskQueue: watchQueue(cluster), scheduleToStartTimeout: '3 seconds' });

/**
 * The observation of a share (a subset of the nodes) is not retried. If it fails, the Temporal worker that plans the round queries
 * those nodes itself.
 */
export const shareActivities = withSummaries<Pick<OperationActivities, 'lookAtShare'>>(() => generalProxy, {
  retry: { maximumAttempts: 1 },
});

export const rotationActivities = withSummaries<RotationActivities & EncryptionActivities>(() => fewAttemptsProxy);

export const etcdUserActivities = withSummaries<EtcdUserActivities>(() => fewAttemptsProxy);

export const inventoryActivities = withSummaries<InventoryActivities>(() => fewAttemptsProxy);

export const restoreActivities = withSummaries<RestoreActivities>(() => restoreProxy);

export const recoveryActivities = withSummaries<RecoveryActivities>(() => backupProxy);

export const sshKeyActivities = withSummaries<SshKeyActivities>(() => fewAttemptsProxy);

export const stepActivities = withSummaries<StepActivities>((name) => {
  if (commandActivityNames.some((one) => one === name)) return commandProxy;
  return pullingActivityNames.some((one) => one === name) ? imagePullProxy : stepProxy;
});

export const imageActivities = withSummaries<ImageActivities>(() => imagePullProxy);

export const backupActivities = withSummaries<BackupActivities>(() => backupProxy);

export const drillActivities = withSummaries<DrillActivities>(() => backupProxy);

export const dismantlingActivities = withSummaries<DismantlingActivities>(() => stepProxy);

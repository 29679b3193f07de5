import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { PlannedChange } from '../../cluster/apply/saved-plan.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import {
  unsentNotifications,
  notificationsOf,
  type SentNotificationKeys,
} from '../../cluster/notifications/notification.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import {
  approve,
  operationWorkflowId,
  reject,
  requestReconcile,
  searchAttributes,
  status,
  wake,
  watchWorkflowId,
} from '../contracts.ts';
import type { ClusterStatus, ReconcileRequest } from '../contracts.ts';
import { workflowDescriptions } from '../descriptions.ts';
import { describeCluster } from '../details.ts';
import { complaintOfFailure } from '../failures.ts';
import { sendNotifications } from '../notifications/send-notifications.ts';
import { refusal } from '../refusal.ts';
import { showDetails } from '../show-details.ts';
import { recordApprovalAnswer, validateApprovalAnswer, type WakeEvent } from './approvals.ts';
import { reconcile, type ReconcileResult } from './reconcile.workflow.ts';
import { watch } from './watch.workflow.ts';

import * as wf from '@temporalio/workflow';

/** Seconds between operations. Applies only until an operation has read the interval from the declaration. */
const firstIntervalSeconds = 60;

/**
 * Seconds to wait after an operation that did not converge. The wait doubles each time another operation fails to converge, up to the
 * regular interval between operations.
 */
const firstRetrySeconds = 5;

export interface ClusterInput {
  cluster: string;
  /** The state that the previous run passed on through continue-as-new. */
  carried?: ClusterState;
}

interface ClusterState extends ClusterStatus {
  /** Who or what requested the latest operation, such as a user, `event` or `timer`. */
  requestedBy: string;
  /** Number of successive operations that did not converge. */
  setbacks: number;
  /** The latest wake event. It is cleared when an operation has observed the cluster after the event, or when an operation throws. */
  woken?: WakeEvent;
  /** The saved plan that the next operation is to carry out. */
  planned?: PlannedChange;
  /** The webhooks and the events that they subscribe to, as of the latest operation. */
  webhooks?: ReconcileResult['webhooks'];
  /** Keys of the notifications that were already sent. */
  told?: SentNotificationKeys;
  /** A large cluster's nodes are observed in groups. This is the number of groups for the next operation, as set by the last one. */
  shares?: ReconcileResult['shares'];
}

/**
 * The long-running workflow of a cluster, also called the cluster's entity. It decides when to reconcile: on request, on an event, or
 * after an interval. It runs one operation at a time as a child workflow, and never contacts a host itself. cke-client starts it with the
 * id `cluster/<name>`. When its history grows long, it calls continue-as-new.
 */
export async function clusterWorkflow({ cluster, carried }: ClusterInput): Promise<void> {
  const state = carried ?? newState(cluster);
  wf.setHandler(status, () => statusOf(state), {
    description: 'What the cluster is doing, and how the last operation ended',
  });
  wf.setHandler(
    requestReconcile,
    ({ requestedBy, because, planned }) => {
      state.requestedTicket += 1;
      Object.assign(state, { requestedBy, because, ...(planned && { planned }) });
      return { ticket: state.requestedTicket };
    },
    { validator: (request) => requireNoOtherPlan(state, request) },
  );
  wf.setHandler(wake, ({ because, events }) => {
    state.woken = { at: Date.now(), because, by: 'event', ...(events && { events }) };
  });

  wf.setHandler(approve, (answer) => recordApprovalAnswer(state, 'approved', answer), {
    validator: (answer) => validateApprovalAnswer(state, answer),
  });
  wf.setHandler(reject, (answer) => recordApprovalAnswer(state, 'rejected', answer), {
    validator: (answer) => validateApprovalAnswer(state, answer),
  });

  await startWatch(cluster);
  while (!wf.workflowInfo().continueAsNewSuggested) {
    showDetails(describeCluster(state));
    await wf.condition(() => isReconcileWanted(state), secondsUntilNextOperation(state) * 1000, {
      summary: 'next look at the cluster',
    });
    Object.assign(state, nextOperationCause(state));
    await runOperation(state);
    if (isDestroyed(state)) break;
  }
  await wf.condition(wf.allHandlersFinished);
  if (isDestroyed(state)) return endWatch(cluster);
  await wf.continueAsNew<typeof clusterWorkflow>({ cluster, carried: state });
}

function newState(cluster: string): ClusterState {
  return {
    cluster,
    state: 'idle',
    requestedTicket: 0,
    completedTicket: 0,
    because: 'the cluster is new',
    requestedBy: 'nobody',
    intervalSeconds: firstIntervalSeconds,
    setbacks: 0,
  };
}

/** Whether the last operation found that the cluster is being destroyed or is gone. Such a cluster needs no reconciliation. */
const isDestroyed = ({ lastReport }: ClusterState): boolean =>
  lastReport?.failed.some(({ code }) => code === 'ClusterDestroyed') ?? false;

const isReconcileWanted = (state: ClusterState): boolean =>
  state.requestedTicket > state.completedTicket || state.woken !== undefined;

/**
 * Why the next operation runs. A user's request takes precedence over an event, and an event takes precedence over the interval.
 * Returns no fields for a user's request, because the update handler has already stored the reason.
 */
function nextOperationCause({ requestedTicket, completedTicket, woken }: ClusterState): Partial<ClusterState> {
  if (requestedTicket > completedTicket) return {};
  if (woken) return { because: woken.because, requestedBy: woken.by };
  return { because: 'the interval has passed', requestedBy: 'timer' };
}

function secondsUntilNextOperation({ lastReport, intervalSeconds, setbacks }: ClusterState): number {
  if (lastReport === undefined || lastReport.outcome === 'converged' || lastReport.outcome === 'paused')
    return intervalSeconds;
  return Math.min(intervalSeconds, firstRetrySeconds * 2 ** Math.min(setbacks - 1, 10));
}

async function runOperation(state: ClusterState): Promise<void> {
  const { cluster, because, requestedBy, requestedTicket, planned } = state;
  const events = requestedBy === 'event' ? state.woken?.events : undefined;
  delete state.planned;
  Object.assign(state, { state: 'reconciling', runningSince: new Date().toISOString() });
  showDetails(describeCluster(state));
  try {
    const { report, intervalSeconds, observedAt, webhooks, shares } = await wf.executeChild(reconcile, {
      workflowId: operationWorkflowId(cluster),
      args: [
        {
          cluster,
          because,
          requestedBy,
          ...(events && { events }),
          ...(planned && { planned }),
          ...(state.shares && { shares: state.shares }),
        },
      ],
      parentClosePolicy: 'REQUEST_CANCEL',
      staticSummary: inMarkdown`reconcile ${cluster}: ${because}`,
      staticDetails: workflowDescriptions.operation,
      typedSearchAttributes: [{ key: searchAttributes.cluster, value: cluster }],
    });
    Object.assign(state, { lastReport: report, intervalSeconds, webhooks, shares });
    if ((state.woken?.at ?? 0) <= Date.parse(observedAt)) delete state.woken;
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
    state.lastReport = failedReport(error, state.lastReport);
    delete state.woken;
  }
  state.setbacks = state.lastReport?.outcome === 'converged' ? 0 : state.setbacks + 1;
  Object.assign(state, {
    state: 'idle',
    completedTicket: requestedTicket,
    lastStartedAt: state.runningSince,
    lastFinishedAt: new Date().toISOString(),
  });
  delete state.runningSince;
  const { lastFinishedAt: finishedAt = '', lastReport: { done = [] } = {} } = state;
  if (done.length > 0) state.lastWork = { finishedAt, done };
  await notifyWebhooks(state);
}

/** Notifies the webhooks about changes since the last report. */
async function notifyWebhooks(state: ClusterState): Promise<void> {
  const { cluster, lastReport, webhooks = [] } = state;
  if (webhooks.length === 0 || lastReport === undefined) return;
  if (lastReport.outcome === 'paused' || lastReport.outcome === 'cancelled') return;
  const { news: stories, told } = unsentNotifications(notificationsOf(cluster, lastReport), state.told ?? {});
  state.told = told;
  await sendNotifications({ cluster, stories, webhooks });
}

/** Builds the report for an operation whose workflow failed or was cancelled. The cluster's workflow records the report and continues. */
function failedReport(error: unknown, last: OperationReport | undefined): OperationReport {
  const outcome = wf.isCancellation(error) ? 'cancelled' : 'failed';
  const { code, message } = complaintOfFailure(error);
  const failed = outcome === 'failed' ? [{ step: 'reconcile', code, message }] : [];
  return {
    outcome,
    rounds: 0,
    done: [],
    failed,
    blockers: [],
    waits: [],
    revision: last?.revision ?? 0,
    epoch: last?.epoch ?? 0,
  };
}

function statusOf({
  requestedBy: _requestedBy,
  setbacks: _setbacks,
  woken: _woken,
  planned: _planned,
  webhooks: _webhooks,
  told: _told,
  shares: _shares,
  ...publicStatus
}: ClusterState): ClusterStatus {
  return publicStatus;
}

async function endWatch(cluster: string): Promise<void> {
  await wf
    .getExternalWorkflowHandle(watchWorkflowId(cluster))
    .cancel()
    .catch(() => undefined);
}

/** Starts the watch workflow, unless it is already running. By design, the watch keeps running when this workflow continues as new. */
async function startWatch(cluster: string): Promise<void> {
  try {
    await wf.startChild(watch, {
      workflowId: watchWorkflowId(cluster),
      args: [{ cluster }],
      parentClosePolicy: 'ABANDON',
      staticSummary: inMarkdown`watch ${cluster}: Docker events and changes in the management etcd`,
      staticDetails: workflowDescriptions.watch,
      typedSearchAttributes: [{ key: searchAttributes.cluster, value: cluster }],
    });
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  }
}

/**
 * Refuses a saved plan if another saved plan is already waiting. The first plan will change the cluster, which makes the second plan
 * stale.
 * @throws ApplicationFailure StoreConflict
 */
function requireNoOtherPlan(
  { cluster, planned: waiting }: { cluster: string; planned?: PlannedChange },
  { planned }: ReconcileRequest,
): void {
  if (planned === undefined || waiting === undefined) return;
  throw refusal({
    code: 'StoreConflict',
    message: `${cluster}: nothing was changed: another saved plan waits for the running operation to end`,
    got: `the plan of ${waiting.madeAt} for revision ${waiting.revision}, applied by ${waiting.by}`,
    fix: 'wait until cke-client status shows that the operation has ended; then save and read a new plan, and run apply --plan',
    remedy: 'never',
  });
}

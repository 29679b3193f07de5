import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { CkeError } from '../../cluster/errors.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import type { ClusterStatus } from '../../workflows/contracts.ts';
import { complaintOf, isTransientTemporalError } from '../cli/failure.ts';
import { abortOnCtrlC } from '../cli/interrupt.ts';
import type { ProgressSample } from './phases.ts';
import { describeOperation } from '../session/retries.ts';
import { ProgressView } from './progress.ts';
import { askProgress, askStatus } from './requests.ts';
import { createNoResponseTimer, gaveUpWaitingText } from '../session/no-response-timer.ts';

const POLL_INTERVAL_MS = 500;

/**
 * `detached`: the user pressed Ctrl-C. `lost`: Temporal or its worker stopped answering. `took`: how long this command watched, in
 * milliseconds.
 */
export type FollowResult =
  { ended: 'done'; report: FollowedReport; took: number } | { ended: 'detached' } | { ended: 'lost' };

/** `durationMs` is the run time of the last operation, excluding time in the queue. Older releases don't report it. */
export type FollowedReport = OperationReport & { durationMs?: number };

/**
 * Shows progress until the reconcile request with the number `ticket` is complete. Stops watching on Ctrl-C, or when Temporal or its
 * worker has not answered for two minutes. In both cases the operation continues without this command.
 */
export async function follow(client: Client, cluster: string, ticket: number): Promise<FollowResult> {
  return pollUntilDone({ client, cluster, ticket, view: new ProgressView(), signal: abortOnCtrlC() });
}

interface FollowInput {
  client: Client;
  cluster: string;
  ticket: number;
  view: ProgressView;
  signal: AbortSignal;
}

async function pollUntilDone({ client, cluster, ticket, view, signal }: FollowInput): Promise<FollowResult> {
  let history: StepsByOperation = {};
  const noResponseTimer = createNoResponseTimer();
  let poll: Poll = { sample: { seen: 'queued' } };
  while (!signal.aborted) {
    poll = await pollAgain(client, cluster, poll);
    const { sample, status } = poll;
    history = recordFinishedOperation(history, status);
    if (status?.lastReport !== undefined && status.completedTicket >= ticket) {
      view.end();
      return {
        ended: 'done',
        report: { ...withWatchedSteps(history, status.lastReport), ...durationOf(status) },
        took: view.elapsed(),
      };
    }
    view.show(sample);
    if (sample.seen !== 'silence') noResponseTimer.onResponse();
    else if (noResponseTimer.onNoResponse() === 'give up') {
      view.printLine(gaveUpWaitingText(cluster));
      return { ended: 'lost' };
    }
    await sleep(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
  view.printLine(
    `Detached. The operation continues; to follow it again, run: cke-client status --watch --cluster ${cluster}`,
  );
  return { ended: 'detached' };
}

function durationOf({ lastStartedAt, lastFinishedAt }: ClusterStatus): Pick<FollowedReport, 'durationMs'> {
  if (lastStartedAt === undefined || lastFinishedAt === undefined) return {};
  return { durationMs: Date.parse(lastFinishedAt) - Date.parse(lastStartedAt) };
}

/** Maps an operation's end time to its finished steps, or to `old` if the operation ended before this command began to watch. */
type StepsByOperation = Record<string, 'old' | string[]>;

/**
 * Returns `history` plus the steps of newly finished operations. All operations count, not only the one that the user requested: an
 * earlier operation, triggered by an event, may already have done the requested work. Pure.
 */
export function recordFinishedOperation(
  history: StepsByOperation,
  status: Pick<ClusterStatus, 'lastFinishedAt' | 'lastReport' | 'lastWork'> | undefined,
): StepsByOperation {
  if (status === undefined) return history;
  const last = { finishedAt: status.lastFinishedAt ?? 'never', done: status.lastReport?.done ?? [] };
  const isFirstPoll = Object.keys(history).length === 0;
  const unrecorded = [status.lastWork ?? last, last].filter(({ finishedAt }) => !(finishedAt in history));
  return {
    ...history,
    ...Object.fromEntries(unrecorded.map(({ finishedAt, done }) => [finishedAt, isFirstPoll ? 'old' : done])),
  };
}

/** The last report, with the steps of all operations that ended while this command watched. Pure. */
export function withWatchedSteps(history: StepsByOperation, last: OperationReport): OperationReport {
  const watched = Object.values(history).filter((done) => done !== 'old');
  return watched.length === 0 ? last : { ...last, done: watched.flat() };
}

interface Poll {
  /** What this poll saw: a queued request, the progress of an operation, or no response. */
  sample: ProgressSample;
  status?: ClusterStatus;
  /** Run id of the operation that was running at the time of this poll. */
  run?: string;
}

/**
 * Polls the progress. The status of the cluster's workflow does not change while an operation runs, so the status is queried only once per
 * operation. This reduces the load on the Temporal worker.
 */
async function pollAgain(client: Client, cluster: string, last: Poll): Promise<Poll> {
  try {
    const { run, retries } = await describeOperation(client, cluster);
    const cachedStatus = run !== undefined && run === last.run ? last.status : undefined;
    const [status, progress] = await Promise.all([
      cachedStatus ?? askStatus(client, cluster),
      askProgress(client, cluster),
    ]);
    if (status === undefined) throw workflowEnded(cluster);
    const isRunning = status.state === 'reconciling' && progress !== undefined;
    const sample: ProgressSample = isRunning ? { seen: 'progress', progress, retries } : { seen: 'queued' };
    return { sample, status, ...(run !== undefined && { run }) };
  } catch (error) {
    if (!isTransientTemporalError(error)) throw error;
    return { sample: { seen: 'silence', because: complaintOf(error).message } };
  }
}

function workflowEnded(cluster: string): CkeError {
  return new CkeError({
    code: 'TemporalUnavailable',
    message: `${cluster}: the cluster's workflow is no longer running; someone ended it in Temporal`,
    fix: `cke-client reconcile --wait --cluster ${cluster} (this starts a new workflow)`,
    remedy: 'never',
  });
}

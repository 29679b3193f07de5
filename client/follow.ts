import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { CkeError } from '../cluster/errors.ts';
import type { OperationReport } from '../cluster/plan.ts';
import type { ClusterStatus } from '../workflows/contracts.ts';
import { complaintOf, isPassing } from './failure.ts';
import { interruption } from './interrupt.ts';
import type { Sample } from './phases.ts';
import { askOperation } from './retries.ts';
import { ProgressView } from './progress.ts';
import { askProgress, askStatus } from './requests.ts';
import { createSilence, lostText } from './silence.ts';

const EVERY_MS = 500;

export type Following =
  { ended: 'done'; report: FollowedReport; took: number } | { ended: 'detached' } | { ended: 'lost' };

/** `durationMs` is how long the last operation ran, without its wait to start. Workers of older releases don't report it. */
export type FollowedReport = OperationReport & { durationMs?: number };

/**
 * Shows progress until the ticket is done. Ctrl-C only detaches. Waits up to two minutes for servers that don't answer; the work continues
 * without this command.
 */
export async function follow(client: Client, cluster: string, ticket: number): Promise<Following> {
  return untilDone({ client, cluster, ticket, view: new ProgressView(), signal: interruption() });
}

interface FollowInput {
  client: Client;
  cluster: string;
  ticket: number;
  view: ProgressView;
  signal: AbortSignal;
}

async function untilDone({ client, cluster, ticket, view, signal }: FollowInput): Promise<Following> {
  let account: Account = {};
  const silence = createSilence();
  let look: Look = { sample: { seen: 'queued' } };
  while (!signal.aborted) {
    look = await lookAgain(client, cluster, look);
    const { sample, status } = look;
    account = noted(account, status);
    if (status?.lastReport !== undefined && status.completedTicket >= ticket) {
      view.end();
      return {
        ended: 'done',
        report: { ...withEarlier(account, status.lastReport), ...durationOf(status) },
        took: view.elapsed(),
      };
    }
    view.show(sample);
    if (sample.seen !== 'silence') silence.heard();
    else if (silence.unheard() === 'give up') {
      view.say(lostText(cluster));
      return { ended: 'lost' };
    }
    await sleep(EVERY_MS, undefined, { signal }).catch(() => undefined);
  }
  view.say(`Detached. The work goes on; look again with: cke-client status --watch --cluster ${cluster}`);
  return { ended: 'detached' };
}

function durationOf({ lastStartedAt, lastFinishedAt }: ClusterStatus): Pick<FollowedReport, 'durationMs'> {
  if (lastStartedAt === undefined || lastFinishedAt === undefined) return {};
  return { durationMs: Date.parse(lastFinishedAt) - Date.parse(lastStartedAt) };
}

/** The steps of each operation that ended while this command watched, by end time. `old` marks the operation that had ended earlier. */
type Account = Record<string, 'old' | string[]>;

/**
 * Adds the steps of a newly finished operation. An event may have started an operation before the one for our ticket, and its steps also
 * count as work that the person asked for. Pure.
 */
export function noted(
  account: Account,
  status: Pick<ClusterStatus, 'lastFinishedAt' | 'lastReport' | 'lastWork'> | undefined,
): Account {
  if (status === undefined) return account;
  const last = { finishedAt: status.lastFinishedAt ?? 'never', done: status.lastReport?.done ?? [] };
  const isFirst = Object.keys(account).length === 0;
  const fresh = [status.lastWork ?? last, last].filter(({ finishedAt }) => !(finishedAt in account));
  return {
    ...account,
    ...Object.fromEntries(fresh.map(({ finishedAt, done }) => [finishedAt, isFirst ? 'old' : done])),
  };
}

/** The last report, with the steps of all operations that ended while this command watched. Pure. */
export function withEarlier(account: Account, last: OperationReport): OperationReport {
  const told = Object.values(account).filter((done) => done !== 'old');
  return told.length === 0 ? last : { ...last, done: told.flat() };
}

interface Look {
  sample: Sample;
  status?: ClusterStatus;
  /** Run id of the operation that was running at this look. */
  run?: string;
}

/** Every query takes time on a worker. The entity's status stays the same while an operation runs, so it is queried once per operation. */
async function lookAgain(client: Client, cluster: string, last: Look): Promise<Look> {
  try {
    const { run, retries } = await askOperation(client, cluster);
    const known = run !== undefined && run === last.run ? last.status : undefined;
    const [status, progress] = await Promise.all([known ?? askStatus(client, cluster), askProgress(client, cluster)]);
    if (status === undefined) throw ended(cluster);
    const begun = status.state === 'reconciling' && progress !== undefined;
    const sample: Sample = begun ? { seen: 'progress', progress, retries } : { seen: 'queued' };
    return { sample, status, ...(run !== undefined && { run }) };
  } catch (error) {
    if (!isPassing(error)) throw error;
    return { sample: { seen: 'silence', because: complaintOf(error).message } };
  }
}

function ended(cluster: string): CkeError {
  return new CkeError({
    code: 'TemporalUnavailable',
    message: `${cluster}: its workflow does not run any longer; a person ended it in Temporal`,
    fix: `cke-client reconcile --wait --cluster ${cluster} (it starts a new one)`,
    remedy: 'never',
  });
}

import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { machineList, reasonNotRecorded } from '../../cluster/maintenance/machine-queue.ts';
import type { ClusterView } from '../../cluster/view.ts';
import { askView } from '../session/ask-worker.ts';
import { cancelledByText, stateOfCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { notifyEntity } from '../reconcile/pause.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

/** The two queues of machines. `cke-client reboot` and `cke-client repair` share the code in this file. */
export type Queue = 'reboot' | 'repair';

type Options = ClusterOptions & OutputOptions;

const recordsOf = (session: Session, queue: Queue) => session.store()[queue === 'reboot' ? 'reboots' : 'repairs'];

/** Implements `cke-client reboot pause` and `repair pause`. No new reboot or repair starts until `resume`; those in progress continue. */
export const pauseQueue =
  (queue: Queue) =>
  async (session: Session, options: Options & { reason: string }): Promise<void> => {
    const cluster = await chosenCluster(session, options);
    const by = operatorName(session);
    const pause = await recordsOf(session, queue).pause(cluster, { by, because: options.reason });
    await notifyEntity(session, cluster, `${by} paused ${queue}s`);
    const asText = () =>
      `${cluster}: no new ${queue} will start until you run: cke-client ${queue} resume --cluster ${cluster}`;
    print({ data: { cluster, ...pause }, format: options.output, asText });
  };

/** Implements `cke-client reboot resume` and `repair resume`. */
export const resumeQueue =
  (queue: Queue) =>
  async (session: Session, options: Options): Promise<void> => {
    const cluster = await chosenCluster(session, options);
    await recordsOf(session, queue).resume(cluster);
    await notifyEntity(session, cluster, `${operatorName(session)} resumed ${queue}s`);
    print({ data: { cluster }, format: options.output, asText: () => `${cluster}: ${queue}s resumed` });
  };

/** Warns on standard error that a queue is paused, because the listing of an empty queue would not show the pause. */
export async function warnOfPause(session: Session, cluster: string, queue: Queue): Promise<void> {
  const { rebootPause, repairPause } = await session.store().records.all(cluster);
  const pause = queue === 'reboot' ? rebootPause : repairPause;
  if (pause === undefined) return;
  const resume = `cke-client ${queue} resume --cluster ${cluster}`;
  stderr.write(`warning: ${pause.by} paused ${queue}s: ${pause.because}. To let them start, run: ${resume}\n`);
}

interface QueueEntry {
  stage: string;
  because: string;
}

/** A command that waits observes the cluster at most this often, because an observation queries every node. */
const observeIntervalMilliseconds = 30_000;

/**
 * Returns a function that completes the entries for which the records show no reason, from an observation by a Temporal worker. If no
 * worker answers, the entries stay as they are. The first observation is made after `graceMilliseconds`.
 */
export function createReasonFinder<T extends QueueEntry>(
  session: Session,
  { cluster, graceMilliseconds = 0, findIn }: ReasonSource<T>,
): (entries: T[]) => Promise<T[]> {
  let view: ClusterView | undefined;
  let dueAt = Date.now() + graceMilliseconds;
  const lacksReason = ({ because }: QueueEntry) => because === reasonNotRecorded;
  return async (entries) => {
    if (!entries.some(lacksReason)) view = undefined;
    else if (Date.now() >= dueAt) {
      view = await session
        .temporal()
        .then((client) => askView(client, cluster))
        .catch(() => undefined);
      dueAt = Date.now() + observeIntervalMilliseconds;
    }
    return entries.map((entry) => {
      const observed = view && lacksReason(entry) ? findIn(view, entry) : undefined;
      return observed?.stage === entry.stage ? { ...entry, because: observed.because } : entry;
    });
  };
}

interface ReasonSource<T> {
  cluster: string;
  graceMilliseconds?: number;
  /** Finds the entry for the same machine in an observation. */
  findIn: (view: ClusterView, entry: T) => QueueEntry | undefined;
}

/** A request that nothing holds up begins within this time, so a command that waits needs no observation before. */
export const queueGraceMilliseconds = 5_000;

/** A machine in a queue, and its progress. */
export interface QueuedMachine {
  name: string;
  stage: string;
  because: string;
  /** Set once the reboot or repair has ended but its entry is still in the queue. */
  state?: 'over';
}

const pollMilliseconds = 2_000;

interface QueueWaitOptions {
  session: Session;
  names: string[];
  listQueue: () => Promise<QueuedMachine[]>;
  /** Id of the workflow that records the request for a machine. */
  workflowId: (name: string) => string;
  /** The text to print for a machine that has left the queue without being cancelled. */
  outcomeText: (name: string) => Promise<string>;
}

/**
 * Waits until each named machine has left the queue or its entry is finished. Prints each change of stage, and each new reason why a machine
 * is queued, to standard error.
 * @returns the machines that a person took out of the queue
 * @throws the error of a machine's workflow, if the machine is not in the queue and that workflow has failed
 */
export async function waitForQueuedMachines({
  session,
  names,
  listQueue,
  workflowId,
  outcomeText,
}: QueueWaitOptions): Promise<string[]> {
  const lastPrinted = new Map<string, string>();
  const printStage = (name: string, stage: string, because?: string) => {
    const news = stage === 'queued' ? `${stage} ${because}` : stage;
    if (lastPrinted.get(name) !== news)
      stderr.write(`${name}: ${stage}${because === undefined ? '' : ` (${because})`}\n`);
    lastPrinted.set(name, news);
  };
  const remaining = new Set(names);
  const seenInQueue = new Set<string>();
  const cancelled: string[] = [];
  /** Whether to stop waiting for a machine that is not in the queue. False if the machine is still about to be added to the queue. */
  const isFinished = async (name: string): Promise<boolean> => {
    const client = await session.temporal();
    const state = await stateOfCampaign(client, workflowId(name));
    if (state === 'running' && !seenInQueue.has(name)) {
      printStage(name, 'requested', 'no worker has picked up the request yet');
      return false;
    }
    if (state === 'cancelled') {
      cancelled.push(name);
      printStage(name, await cancelledByText(client, workflowId(name)));
    } else if (seenInQueue.has(name)) printStage(name, await outcomeText(name));
    return true;
  };
  // Runs before the listener that ends the program, and is gone by then.
  const sayDetached = () =>
    stderr.write(`Detached. The request stays in the queue for ${machineList([...remaining])}.\n`);
  process.prependOnceListener('SIGINT', sayDetached);
  try {
    for (;;) {
      const queued = new Map((await listQueue()).map((machine) => [machine.name, machine]));
      for (const name of remaining) {
        const machine = queued.get(name);
        if (machine) {
          seenInQueue.add(name);
          printStage(name, machine.stage, machine.because);
          if (machine.state === 'over') remaining.delete(name);
        } else if (await isFinished(name)) remaining.delete(name);
      }
      if (remaining.size === 0) return cancelled;
      await sleep(pollMilliseconds);
    }
  } finally {
    process.off('SIGINT', sayDetached);
  }
}

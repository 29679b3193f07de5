import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { askStatus, askToReconcile } from '../../client/reconcile/requests.ts';
import { processorMilliseconds } from './process-figures.ts';

const pollMilliseconds = 10;

/** A reconcile without changes usually ends within this time. */
const noOpReconcileMilliseconds = 2_000;

/** Reconciles a cluster once and returns the milliseconds from the request to its completion. */
export async function reconcileOnce(
  client: Client,
  cluster: string,
  onNoWorker: (line: string) => void,
): Promise<number> {
  const began = performance.now();
  const hasEnded = await beginReconcile(client, cluster, onNoWorker);
  while (!(await hasEnded())) await sleep(pollMilliseconds);
  return performance.now() - began;
}

interface ReconcileCostInput {
  client: Client;
  cluster: string;
  onNoWorker: (line: string) => void;
  /** The processes whose CPU time is wanted. */
  pids: readonly number[];
}

/**
 * Reconciles a cluster once and returns the milliseconds of CPU time that each process used for it. Polls rarely, because each status
 * query uses CPU time in Temporal and its worker. Afterwards, measures the CPU time that the same processes use while idle for the same
 * duration, and subtracts it.
 */
export async function costOfReconcile({ client, cluster, onNoWorker, pids }: ReconcileCostInput): Promise<number[]> {
  const [began, readBusyCpu] = [performance.now(), startCpuMeter(pids)];
  const hasEnded = await beginReconcile(client, cluster, onNoWorker);
  let [cost, took] = [readBusyCpu(), 0];
  do {
    await sleep(noOpReconcileMilliseconds);
    [cost, took] = [readBusyCpu(), performance.now() - began];
  } while (!(await hasEnded()));
  const readIdleCpu = startCpuMeter(pids);
  await sleep(took);
  const idleCpu = readIdleCpu();
  return cost.map((spent, index) => spent - (idleCpu[index] ?? 0));
}

/** Requests a reconcile. Returns a function that reports whether the reconcile has ended. */
async function beginReconcile(client: Client, cluster: string, onNoWorker: (line: string) => void) {
  const request = { requestedBy: 'bench', because: 'it is measured' };
  const ticket = await askToReconcile(client, { cluster, request, onNoWorker });
  return async () => ((await askStatus(client, cluster))?.completedTicket ?? 0) >= ticket;
}

/** Returns a function that reports how much CPU time each process has used since this call. */
function startCpuMeter(pids: readonly number[]): () => number[] {
  const before = pids.map(processorMilliseconds);
  return () => pids.map((pid, index) => processorMilliseconds(pid) - (before[index] ?? 0));
}

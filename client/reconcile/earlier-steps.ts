import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import type { ClusterStatus, OperationProgress } from '../../workflows/contracts.ts';
import { complaintOf } from '../cli/failure.ts';
import { askProgress, askStatus } from './requests.ts';
import { stderr } from '../terminal/terminal.ts';

const POLL_INTERVAL_MS = 500;

/** The running operation's start time, round and running steps; undefined when no operation is running. */
export type OperationSnapshot = { since: string; round: number; running: string[] } | undefined;

/** `over`: all steps that were planned before the pause have finished. `unseen`: this was not checked, or the check failed. */
export type EarlierStepsState = 'over' | 'unseen';

/**
 * Waits for all steps that were planned before the caller recorded a pause. Afterwards the caller can report that no step is running.
 * Ctrl-C only stops the waiting.
 */
export async function waitForStepsBeforePause(
  connect: () => Promise<Client>,
  cluster: string,
): Promise<EarlierStepsState> {
  try {
    const client = await connect();
    const first = await queryOperationSnapshot(client, cluster);
    for (
      let current = first, printed = '';
      mayEarlierStepsRun(first, current);
      current = await queryOperationSnapshot(client, cluster)
    ) {
      const steps = current?.running.join(', ') ?? '';
      if (steps !== '' && steps !== printed)
        stderr.write(`${cluster}: waiting for running steps to finish: ${steps}\n`);
      printed = steps || printed;
      await sleep(POLL_INTERVAL_MS);
    }
    return 'over';
  } catch (error) {
    stderr.write(`could not check whether steps are still running: ${complaintOf(error).message}\n`);
    return 'unseen';
  }
}

/**
 * Whether steps planned before the pause may still run. `first` is the first snapshot taken after the pause was recorded. The round
 * counter increases only after a round is planned, so both `first.round` and the next round may have been planned before the pause. All
 * later rounds and operations were planned after the pause.
 */
export function mayEarlierStepsRun(first: OperationSnapshot, current: OperationSnapshot): boolean {
  if (first === undefined || current === undefined || current.since !== first.since) return false;
  return current.round < first.round + 2;
}

async function queryOperationSnapshot(client: Client, cluster: string): Promise<OperationSnapshot> {
  const status = await askStatus(client, cluster);
  if (status?.state !== 'reconciling') return undefined;
  return toOperationSnapshot(status, await askProgress(client, cluster));
}

function toOperationSnapshot(
  { runningSince = '' }: ClusterStatus,
  progress: OperationProgress | undefined,
): OperationSnapshot {
  const { round = 0, running = [] } = progress ?? {};
  return { since: runningSince, round, running: running.map(({ step }) => step) };
}

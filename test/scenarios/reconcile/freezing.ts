import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { runningProcess } from '../../../lab/processes.ts';
import { lab } from '../support/harness.ts';
import { runningActivities, withTemporal } from '../support/temporal-server.ts';

/** Resumes frozen processes. */
export function resumeFrozen(pids: readonly number[]): void {
  for (const pid of pids) process.kill(pid, 'SIGCONT');
}

/** Whether a process is stopped by a signal. */
export function isFrozen(pid: number): boolean {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).startsWith('T');
}

/**
 * Runs `act` while Temporal workers freeze (SIGSTOP) one after another. Worker n freezes just before it runs the nth of `activities`, and
 * then the next worker starts. The last worker does not freeze, and finishes the work. When `act` has ended, returns the pids of the frozen
 * workers in order. Throws if one of `activities` was never called, because the test would then prove nothing.
 */
export async function withFrozenWorkers(
  activities: readonly string[],
  act: (frozen: readonly number[]) => Promise<void>,
): Promise<number[]> {
  await lab.endWorkers('kill');
  const frozen: number[] = [];
  const startNextWorker = async () => {
    const activity = activities[frozen.length];
    const environment = activity ? { CKE_TEST_KILL_AT: `${activity}:before:1:frozen` } : {};
    const starting = lab.startWorkers({ from: frozen.length + 1, environment });
    // A worker that freezes during startup never reports that it is ready.
    starting.catch(() => undefined);
    await Promise.race([starting, untilFrozen(frozen.length + 1)]);
  };
  await startNextWorker();
  let finished = false;
  const running = act(frozen).finally(() => (finished = true));
  running.catch(() => undefined);
  while (!finished && frozen.length < activities.length) {
    const pid = workerPid(frozen.length + 1);
    if (pid !== undefined && isFrozen(pid)) {
      frozen.push(pid);
      await startNextWorker();
    }
    await sleep(100);
  }
  await running;
  if (frozen.length === activities.length) return frozen;
  throw new Error(`never called: ${activities.slice(frozen.length).join(', ')}`);
}

const workerPid = (number: number): number | undefined => runningProcess(lab.paths.record(`worker-${number}`))?.pid;

async function untilFrozen(number: number): Promise<void> {
  for (let pid: number | undefined; pid === undefined || !isFrozen(pid); pid = workerPid(number)) await sleep(100);
}

/**
 * Freezes the process `pid`, which must be the only Temporal worker, while it runs one of `activities` for the current operation. Returns
 * false if `isFinished` returns true before the worker could be frozen.
 */
export function freezeDuringActivity(
  activities: readonly string[],
  pid: number,
  isFinished: () => boolean,
): Promise<boolean> {
  return withTemporal(async (client) => {
    const isInActivity = async () => (await runningActivities(client)).some((name) => activities.includes(name));
    while (!isFinished()) {
      if (await isInActivity()) {
        process.kill(pid, 'SIGSTOP');
        // Give Temporal time to record a result that the worker sent just before it froze.
        await sleep(500);
        if (await isInActivity()) return true;
        process.kill(pid, 'SIGCONT');
      }
      await sleep(5);
    }
    return false;
  });
}

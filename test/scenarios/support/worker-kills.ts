import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runningProcess } from '../../../lab/processes.ts';
import { acceptedDeclaration } from './servers.ts';
import { lab, replaceNode } from './harness.ts';

/** Where a Temporal worker is killed: just before an activity starts, or between the activity's end and the report of its result. */
export interface Boundary {
  readonly activity: string;
  readonly when: 'before' | 'after';
  /** The worker dies at its nth call of the activity. Defaults to 1. */
  readonly nth?: number;
}

export const boundaryText = ({ activity, when }: Boundary): string => `${when} ${activity}`;

/**
 * Runs `act`. Meanwhile, at each of `boundaries` in order, kills the Temporal worker and starts a new one. Returns when `act` has ended.
 * Throws if a boundary was not reached, because the test would then prove nothing.
 */
export async function withWorkerKills<T>(boundaries: readonly Boundary[], act: () => Promise<T>): Promise<T> {
  let died = 0;
  const result = await whileWorkersDie(act, (deaths) => {
    died = deaths;
    const next = boundaries[deaths];
    return next && `${next.activity}:${next.when}:${next.nth ?? 1}`;
  });
  if (died < boundaries.length)
    throw new Error(`never reached: ${boundaries.slice(died).map(boundaryText).join(', ')}`);
  return result;
}

/**
 * Kills a worker once at every boundary of every activity that `act` triggers, except the `spared` boundaries. Returns the boundaries at
 * which workers died, in order.
 */
export async function withWorkerKillAtEachBoundary(
  act: () => Promise<void>,
  spared: readonly string[] = [],
): Promise<string[]> {
  const file = join(lab.paths.directory, 'deaths');
  writeFileSync(file, spared.map((boundary) => `${boundary}\n`).join(''));
  await whileWorkersDie(act, () => `each:${file}`);
  return readFileSync(file, 'utf8').trim().split('\n').slice(spared.length);
}

/**
 * Runs `act`, and starts a new worker whenever the current one dies. `killAt` gets the number of deaths so far and returns where the
 * next worker must die, or undefined to let it live.
 */
async function whileWorkersDie<T>(act: () => Promise<T>, killAt: (deaths: number) => string | undefined): Promise<T> {
  await lab.endWorkers();
  let deaths = 0;
  await startDoomedWorker(killAt(deaths));
  let finished = false;
  const running = act().finally(() => (finished = true));
  running.catch(() => undefined);
  while (!finished) {
    if (isWorkerDead()) {
      await lab.endWorkers('kill');
      await startDoomedWorker(killAt(++deaths));
    }
    await sleep(100);
  }
  await lab.endWorkers('kill');
  await lab.startWorkers();
  return running;
}

const isWorkerDead = (): boolean => runningProcess(lab.paths.record('worker-1')) === undefined;

/** Starts a worker that will die at `killAt`. A death during startup is not an error. */
async function startDoomedWorker(killAt: string | undefined): Promise<void> {
  try {
    await lab.startWorkers({ environment: killAt === undefined ? {} : { CKE_TEST_KILL_AT: killAt } });
  } catch (error) {
    if (killAt === undefined || !isWorkerDead()) throw error;
  }
}

/** Requests the replacement of a node. The request can fail when a Temporal worker is killed, so it is repeated until it is accepted. */
export const replaceNodeDespiteWorkerKills = (oldNode: string, newNode: string): Promise<void> =>
  retryUntilDeclared(() => replaceNode(oldNode, newNode), { come: [newNode], go: [oldNode] });

/**
 * Repeats a command until the accepted declaration contains all nodes in `come` and none in `go`. Killing a Temporal worker can interrupt
 * the command, and a person would retry it too. Once the declaration is accepted, the manager finishes the change by itself.
 */
export async function retryUntilDeclared(
  command: () => Promise<unknown>,
  { come, go }: { come: readonly string[]; go: readonly string[] },
): Promise<void> {
  for (;;) {
    await command().catch(() => undefined);
    const declared = (await acceptedDeclaration()).nodes.map(({ name }) => name);
    if (come.every((name) => declared.includes(name)) && !go.some((name) => declared.includes(name))) return;
    await sleep(1000);
  }
}

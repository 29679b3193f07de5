import { appendFileSync, readFileSync } from 'node:fs';
import process from 'node:process';

/**
 * The point at which a worker kills or freezes itself in a test.
 * - `one`: the worker dies or freezes just before the nth call of an activity, or after the nth successful call but before Temporal gets
 *   the result. A worker that was frozen with SIGSTOP continues from that point on SIGCONT.
 * - `each`: the worker dies at the first activity boundary (before or after a call) that `file` does not list yet. The worker first adds
 *   the boundary to the file, so the next worker gets past that boundary and dies at a later one.
 */
export type KillAt =
  | { at: 'one'; activity: string; when: 'before' | 'after'; nth: number; signal: 'SIGKILL' | 'SIGSTOP' }
  | { at: 'each'; file: string };

type KillAtOne = Extract<KillAt, { at: 'one' }>;

/**
 * Parses the value of CKE_TEST_KILL_AT, such as `addLearner:after:1`, `addLearner:before:1:frozen` or `each:/path/of/a/file`. Throws Error
 * for anything else.
 */
export function parseKillAt(text: string): KillAt {
  const [, file] = /^each:(\/.+)$/u.exec(text) ?? [];
  if (file !== undefined) return { at: 'each', file };
  const [, activity, when, nth, frozen] = /^(\w+):(before|after):([1-9]\d*)(:frozen)?$/u.exec(text) ?? [];
  if (activity === undefined || (when !== 'before' && when !== 'after'))
    throw new Error(`CKE_TEST_KILL_AT is ${text}, but must look like addLearner:after:1`);
  return { at: 'one', activity, when, nth: Number(nth), signal: frozen === undefined ? 'SIGKILL' : 'SIGSTOP' };
}

type AnyActivity = (input: never) => Promise<unknown>;

/** Wraps activities so that they kill or freeze this process at `killAt`. Tests use this to check the state that a crash leaves behind. */
export function withKillAt<T extends object>(activities: T, killAt: KillAt, die = signalOwnProcess): T {
  return killAt.at === 'one'
    ? withKillAtOneCall(activities, killAt, die)
    : withKillAtEachBoundary(activities, killAt.file, die);
}

function withKillAtOneCall<T extends object>(activities: T, killAt: KillAtOne, die: typeof signalOwnProcess): T {
  const { activity, when, nth, signal } = killAt;
  const entry = Object.entries(activities).find(([name]) => name === activity);
  if (entry === undefined) throw new Error(`CKE_TEST_KILL_AT names ${activity}, which is not an activity`);
  const call = entry[1] as AnyActivity;
  let calls = 0;
  const wrapped: AnyActivity = async (input) => {
    if (when === 'before' && ++calls === nth) await die(signal);
    const result = await call(input);
    if (when === 'after' && ++calls === nth) await die(signal);
    return result;
  };
  return { ...activities, [activity]: wrapped };
}

function withKillAtEachBoundary<T extends object>(activities: T, file: string, die: typeof signalOwnProcess): T {
  const tried = new Set(readFileSync(file, 'utf8').split('\n'));
  const dieIfNewBoundary = async (boundary: string): Promise<void> => {
    if (tried.has(boundary)) return;
    tried.add(boundary);
    appendFileSync(file, `${boundary}\n`);
    await die('SIGKILL');
  };
  const wrapped = Object.entries(activities as Record<string, AnyActivity>).map(
    ([name, call]): [string, AnyActivity] => [
      name,
      async (input) => {
        await dieIfNewBoundary(`before ${name}`);
        const result = await call(input);
        await dieIfNewBoundary(`after ${name}`);
        return result;
      },
    ],
  );
  return Object.fromEntries(wrapped) as T;
}

/** Kills this process with SIGKILL, or freezes it with SIGSTOP until it gets SIGCONT. */
async function signalOwnProcess(signal: KillAtOne['signal']): Promise<void> {
  process.kill(process.pid, signal);
  if (signal === 'SIGKILL') await new Promise(() => undefined);
}

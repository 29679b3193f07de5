import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import process, { stdout } from 'node:process';
import type { Ending } from './count.ts';

export interface Execution {
  /** The program's name in progress lines. */
  readonly title: string;
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly limitMilliseconds: number;
  readonly signal: AbortSignal;
  /** From 0 to 19, as for nice(1). */
  readonly niceness?: number | undefined;
}

const tickMilliseconds = 60_000;
/** The time between SIGTERM and SIGKILL: long enough for a runner to stop its own children. */
const graceMilliseconds = 10_000;

/** Runs a program in its own process group, sharing our stdout and stderr. When the program exits, the rest of the group is killed. */
export function execute({ title, argv, env, limitMilliseconds, signal, niceness }: Execution): Promise<Ending> {
  const begun = performance.now();
  const elapsed = () => performance.now() - begun;
  const [command = '', ...args] = argv;
  return new Promise((resolve) => {
    let kind: Ending['kind'] = 'exited';
    const child = spawn(command, args, { env, detached: true, stdio: ['ignore', 'inherit', 'inherit'] });
    if (niceness !== undefined && child.pid !== undefined) renice(child.pid, niceness);
    const end = (why: Ending['kind']) => {
      kind = why;
      signalGroup(child.pid, 'SIGTERM');
      setTimeout(() => signalGroup(child.pid, 'SIGKILL'), graceMilliseconds).unref();
    };
    const onAbort = () => end('cancelled');
    const limit = setTimeout(() => end('out of time'), limitMilliseconds);
    const ticker = setInterval(
      () => stdout.write(`    ${title}: ${minutesAndSeconds(elapsed())} …\n`),
      tickMilliseconds,
    );
    const finished = (code: number) => {
      clearTimeout(limit);
      clearInterval(ticker);
      signal.removeEventListener('abort', onAbort);
      signalGroup(child.pid, 'SIGKILL');
      resolve({ kind, code, milliseconds: elapsed() });
    };
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    child.on('error', () => finished(127));
    child.on('exit', (code) => finished(code ?? 128));
  });
}

/**
 * A kernel with autogroups divides CPU time between sessions, and a process's niceness only counts within its session. So the niceness
 * of the autogroup is set too.
 */
function renice(pid: number, niceness: number): void {
  try {
    setPriority(pid, niceness);
    writeFileSync(`/proc/${pid}/autogroup`, String(niceness));
  } catch {
    // The kernel has no autogroups, or the process has ended already.
  }
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // The process group has already exited.
  }
}

/** E.g. "3 min 05 s". */
export function minutesAndSeconds(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1000);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${String(seconds % 60).padStart(2, '0')} s`;
}

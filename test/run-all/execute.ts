import { spawn } from 'node:child_process';
import { stdout } from 'node:process';
import { signalIfRunning } from '../../lab/processes.ts';
import type { RunnerExit } from './count.ts';

export interface Execution {
  /** The program's name in progress lines. */
  readonly title: string;
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly limitMilliseconds: number;
  readonly signal: AbortSignal;
}

const tickMilliseconds = 60_000;
/** The time between SIGTERM and SIGKILL: long enough for a test runner to stop its child processes. */
const graceMilliseconds = 10_000;

/** Runs a program in its own process group, sharing our stdout and stderr. When the program exits, the rest of the group is killed. */
export function execute({ title, argv, env, limitMilliseconds, signal }: Execution): Promise<RunnerExit> {
  const begun = performance.now();
  const elapsed = () => performance.now() - begun;
  const [command = '', ...args] = argv;
  return new Promise((resolve) => {
    let kind: RunnerExit['kind'] = 'exited';
    const child = spawn(command, args, { env, detached: true, stdio: ['ignore', 'inherit', 'inherit'] });
    const terminate = (why: RunnerExit['kind']) => {
      kind = why;
      signalGroup(child.pid, 'SIGTERM');
      setTimeout(() => signalGroup(child.pid, 'SIGKILL'), graceMilliseconds).unref();
    };
    const onAbort = () => terminate('cancelled');
    const limit = setTimeout(() => terminate('out of time'), limitMilliseconds);
    const ticker = setInterval(
      () => stdout.write(`    ${title}: ${minutesAndSeconds(elapsed())} …\n`),
      tickMilliseconds,
    );
    const finish = (code: number) => {
      clearTimeout(limit);
      clearInterval(ticker);
      signal.removeEventListener('abort', onAbort);
      signalGroup(child.pid, 'SIGKILL');
      resolve({ kind, code, milliseconds: elapsed() });
    };
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
    child.on('error', () => finish(127));
    child.on('exit', (code) => finish(code ?? 128));
  });
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid !== undefined) signalIfRunning(-pid, signal);
}

/** E.g. "3 min 05 s". */
export function minutesAndSeconds(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1000);
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${String(seconds % 60).padStart(2, '0')} s`;
}

import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from './errors.ts';

/** Identifies a process; saved in the lab's state directory. The start time tells it apart from a later process with the same PID. */
export interface ProcessRecord {
  readonly pid: number;
  /** Clock ticks after boot, field 22 of /proc/PID/stat. */
  readonly startTime: string;
  readonly bootId: string;
}

/** Writes the record before the actual program starts, so that killing the lab at any moment leaves no unrecorded process. */
const recordThenExec = `
printf '%s %s %s\\n' $$ "$(cut -d' ' -f22 /proc/$$/stat)" "$(cat /proc/sys/kernel/random/boot_id)" > "$0.new"
mv "$0.new" "$0"
exec "$@"`;

/** Clock ticks after boot at which a process started, or undefined when it is gone. */
export function startTimeOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}

/** The record in `file` if its process still runs, else undefined. */
export function runningProcess(file: string): ProcessRecord | undefined {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
  const [pid, startTime, bootId] = text.trim().split(' ');
  if (pid === undefined || startTime === undefined || bootId === undefined) return undefined;
  if (bootId !== readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) return undefined;
  return startTimeOf(Number(pid)) === startTime ? { pid: Number(pid), startTime, bootId } : undefined;
}

export interface StartOptions {
  /** Path of the file to which the process record is written. */
  readonly record: string;
  readonly log: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** A shell fragment that runs before the program, in the same process. */
  readonly before?: string;
}

/** Starts a program in a new session, so that it outlives the calling process. Returns once the process record is written. */
export async function startProcess(argv: readonly string[], options: StartOptions): Promise<ProcessRecord> {
  rmSync(options.record, { force: true });
  const log = openSync(options.log, 'a', 0o600);
  const child = spawn('/bin/sh', ['-ec', (options.before ?? '') + recordThenExec, options.record, ...argv], {
    detached: true,
    stdio: ['ignore', log, log],
    env: options.env,
    cwd: options.cwd,
  });
  child.unref();
  closeSync(log);
  let exited = false;
  child.on('exit', () => (exited = true));
  for (let waitedMs = 0; waitedMs < 5000; waitedMs += 10) {
    const record = runningProcess(options.record);
    if (record !== undefined) return record;
    if (exited) break;
    await sleep(10);
  }
  throw new LabError({
    what: `${argv[0] ?? 'a program'} did not start`,
    why: lastLines(options.log),
    fix: `read ${options.log}`,
  });
}

/** Starts a program unless its recorded process is still running. A process left by an interrupted start is therefore reused. */
export async function ensureProcess(argv: readonly string[], options: StartOptions): Promise<ProcessRecord> {
  return runningProcess(options.record) ?? (await startProcess(argv, options));
}

/** Stops the recorded process: sends `signal`, then SIGKILL after `graceMilliseconds`. Sends nothing if the process has already exited. */
export async function stopProcess(
  file: string,
  { signal = 'SIGTERM', graceMilliseconds = 10_000 }: { signal?: NodeJS.Signals; graceMilliseconds?: number } = {},
): Promise<void> {
  const record = runningProcess(file);
  if (record !== undefined) {
    signalIfRunning(record.pid, signal);
    if (!(await exitsWithin(file, graceMilliseconds))) {
      signalIfRunning(record.pid, 'SIGKILL');
      await exitsWithin(file, 10_000);
    }
  }
  rmSync(file, { force: true });
}

/** Sends a signal to a process, or to a process group if `pid` is negative. Does nothing if the target has exited. */
export function signalIfRunning(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process ended between the check and the signal, which is fine.
  }
}

/** Whether the recorded process exits within `milliseconds`. */
export async function exitsWithin(file: string, milliseconds: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < milliseconds; waitedMs += 20) {
    if (runningProcess(file) === undefined) return true;
    await sleep(20);
  }
  return runningProcess(file) === undefined;
}

/** The end of a log file, for error messages. */
export function lastLines(file: string, count = 6): string {
  try {
    return readFileSync(file, 'utf8').trim().split('\n').slice(-count).join('\n       ') || 'it wrote nothing';
  } catch {
    return 'it wrote nothing';
  }
}

/** Waits until `probe` returns a value. Throws LabError, with the log's last lines, if the process exits or the timeout expires. */
export async function waitUntil<T>(
  what: string,
  probe: () => Promise<T | undefined>,
  { log, record, timeoutMilliseconds = 120_000 }: { log: string; record?: string; timeoutMilliseconds?: number },
): Promise<T> {
  const deadline = Date.now() + timeoutMilliseconds;
  for (;;) {
    const value = await probe();
    if (value !== undefined) return value;
    const ended = record !== undefined && runningProcess(record) === undefined;
    if (ended || Date.now() > deadline) {
      const because = ended ? 'its process ended' : `timed out after ${timeoutMilliseconds / 1000} s`;
      throw new LabError({ what: `gave up waiting for ${what}: ${because}`, why: lastLines(log), fix: `read ${log}` });
    }
    await sleep(40);
  }
}

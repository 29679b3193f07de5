import { execFile } from 'node:child_process';
import { access, constants } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { env } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CkeError } from '../cluster/errors.ts';

interface CommandOptions {
  /** The declaration field that the command comes from. Error messages name this field. */
  field: string;
  /** The node name or machine address to put in error messages. Absent if the command does not concern a machine. */
  machine?: string;
  /** Time limit for one attempt; 0 means no limit. */
  timeoutSeconds: number;
  /** The declaration field that sets `timeoutSeconds`. The error message for a timeout suggests raising its value. */
  timeoutField?: string;
  /** How many times a failed command is retried. */
  retries: number;
  intervalSeconds: number;
  /** Called before each retry. Returns true if the previous attempt did its work, although it seemed to fail. */
  isDone?: () => Promise<boolean>;
  /** Maximum size of the command's output, in bytes. The default is 1 MiB. */
  maxBytes?: number;
}

const execute = promisify(execFile);

/**
 * Runs a command from the declaration on the Temporal worker's machine, without a shell. Returns the command's standard output.
 * @throws CkeError NotHealthy. The error's remedy is `never` (no retry) if the worker can't run the program at all.
 */
export async function runCommand(argv: readonly string[], options: CommandOptions): Promise<string> {
  const { timeoutSeconds, retries, intervalSeconds, maxBytes: maxBuffer = 1024 * 1024 } = options;
  const [program = '', ...args] = argv;
  for (let attempt = 0; ; attempt += 1) {
    try {
      const { stdout } = await execute(program, args, {
        timeout: timeoutSeconds * 1000,
        killSignal: 'SIGKILL',
        maxBuffer,
      });
      return stdout;
    } catch (error) {
      const failure = commandFailedError(argv, options, error);
      if (attempt >= retries || failure.complaint.remedy === 'never') throw failure;
      await sleep(intervalSeconds * 1000);
      if (await options.isDone?.()) return '';
    }
  }
}

/**
 * Checks that the command's program is executable, without running it.
 * @throws CkeError NotHealthy if the worker can't run the program. `runCommand` throws the same error.
 */
export async function requireProgram(
  argv: readonly string[],
  errorContext: Pick<CommandOptions, 'field' | 'machine'>,
): Promise<void> {
  const [program = ''] = argv;
  const directories = (env['PATH'] ?? '').split(delimiter);
  const candidates = program.includes('/') ? [program] : directories.map((directory) => join(directory, program));
  const failures = await Promise.all(
    candidates.map((path) => access(path, constants.X_OK).catch((error: unknown) => error)),
  );
  if (failures.includes(undefined)) return;
  throw commandFailedError(argv, { ...errorContext, timeoutSeconds: 0, retries: 0, intervalSeconds: 0 }, failures[0]);
}

const spawnErrorTexts = {
  ENOENT: 'the Temporal worker has no such program',
  EACCES: 'the Temporal worker may not run this file',
};

function commandFailedError(argv: readonly string[], options: CommandOptions, error: unknown): CkeError {
  const { field, machine, timeoutSeconds, timeoutField } = options;
  const { code, killed, stderr = '' } = error as { code?: string | number; killed?: boolean; stderr?: string };
  const [lastStderrLine = ''] = stderr.trim().split('\n').slice(-1);
  const cannotRun = code === 'ENOENT' || code === 'EACCES';
  const timedOut = killed === true;
  const outcome = timedOut ? `took longer than ${timeoutSeconds} s` : 'failed';
  const exitReason = cannotRun ? spawnErrorTexts[code] : timedOut ? 'it was killed' : `exit code ${code}`;
  return new CkeError({
    code: 'NotHealthy',
    message: `${machine === undefined ? '' : `${machine}: `}${field} ${outcome}: ${argv.join(' ')}`,
    got: lastStderrLine === '' ? exitReason : `${exitReason}: ${lastStderrLine.slice(0, 200)}`,
    ...(timedOut && timeoutField && { fix: `make the command faster, or raise ${timeoutField}` }),
    ...(cannotRun && {
      fix: `install the program where the Temporal worker runs (in its container), or correct ${field} and apply`,
    }),
    remedy: cannotRun ? 'never' : 'retry',
  });
}

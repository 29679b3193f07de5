import { stdout } from 'node:process';
import { join } from 'node:path';
import { repository } from '../../lab/state.ts';
import type { RunnerExit, SuiteOutcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './run-directory.ts';

const limitMilliseconds = 5 * 60_000;

const commands: Readonly<Record<string, readonly string[]>> = {
  oxlint: ['oxlint', '--type-aware'],
  prettier: ['prettier', '--check', '.'],
  tsc: ['tsc', '--noEmit'],
};

/** Runs the linter, the format check and the type check. Together they count as one test. */
export async function lint({ runDirectory, signal }: RunContext): Promise<SuiteOutcome> {
  const exits: [name: string, exit: RunnerExit][] = [];
  for (const [name, [program = '', ...args]] of Object.entries(commands)) {
    stdout.write(`\n=== lint: ${name}\n`);
    const argv = [join(repository, 'node_modules', '.bin', program), ...args];
    const title = `lint: ${name}`;
    exits.push([name, await execute({ title, argv, env: runDirectory.environment, limitMilliseconds, signal })]);
  }
  const failedChecks = exits.filter(([, { kind, code }]) => kind !== 'exited' || code !== 0);
  return {
    suite: 'lint',
    passed: failedChecks.length === 0 ? 1 : 0,
    failed: failedChecks.length === 0 ? 0 : 1,
    skipped: 0,
    milliseconds: exits.reduce((sum, [, { milliseconds }]) => sum + milliseconds, 0),
    failures: failedChecks.map(
      ([name, { kind, code }]) => `${name}: ${kind === 'exited' ? `exit code ${code}` : kind}`,
    ),
  };
}

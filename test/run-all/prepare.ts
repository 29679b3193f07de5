import { join } from 'node:path';
import { execPath, stdout } from 'node:process';
import { repository } from '../../lab/state.ts';
import type { SuiteOutcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './run-directory.ts';
import { failedSuiteOutcome } from './verdict.ts';

/** Building everything from scratch takes about 15 minutes on two cores. */
const limitMilliseconds = 40 * 60_000;

/** Installs and builds what the tests with real servers need. The build appears in the test results only if it fails. */
export async function prepare({ runDirectory, signal }: RunContext): Promise<SuiteOutcome[]> {
  stdout.write('\n=== building servers, node root file systems and images, unless they are cached\n');
  const argv = [execPath, join(repository, 'test', 'run-all', 'build.ts')];
  const ending = await execute({ title: 'building', argv, env: runDirectory.environment, limitMilliseconds, signal });
  const { kind, code, milliseconds } = ending;
  if (kind === 'exited' && code === 0) return [];
  const why = kind === 'exited' ? 'the build failed; see its output above' : kind;
  return [{ ...failedSuiteOutcome('building servers', why), milliseconds }];
}

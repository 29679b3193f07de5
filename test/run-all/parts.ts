import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, stdout } from 'node:process';
import { repository } from '../../lab/state.ts';
import { fileOf, suites } from '../scenarios/suites.ts';
import { countTestResults } from './count.ts';
import type { SuiteOutcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './run-directory.ts';

/** One run of vitest: a project of vitest.config.ts, or a suite of scenarios. */
export interface Part {
  readonly name: string;
  readonly args: readonly string[];
  /** A part that hangs is stopped after this time. */
  readonly limitMinutes: number;
}

const project = (name: string, limitMinutes: number): Part => ({ name, args: ['--project', name], limitMinutes });

/** These keep the CPUs busy, so they run one after the other. */
export const cpuBoundParts: readonly Part[] = [project('unit', 20), project('simulation', 20), project('workflow', 20)];

/** This often waits for servers and deadlines, so it runs in parallel with the CPU-bound parts. */
export const ioBoundPart: Part = project('integration', 35);

/** Throws if there is no such suite. */
export function partOfSuite(name: string): Part {
  const suite = suites[name];
  if (suite === undefined) throw new Error(`there is no suite ${name}`);
  const { runs, scenarios, limitMinutes = 40 } = suite;
  // One test of a release may take hours, which is too long to try again.
  const forReleases = runs === 'for releases' ? ['--retry=0', `--testTimeout=${limitMinutes * 60_000}`] : [];
  return {
    name: `suite ${name}`,
    args: ['--project', 'scenarios', ...forReleases, ...scenarios.map(fileOf)],
    limitMinutes,
  };
}

/** Runs a part and counts its tests. Stops it at its own time limit, or at the deadline of the whole run. */
export async function runPart(
  { name, args, limitMinutes }: Part,
  { runDirectory, signal, deadline }: RunContext,
): Promise<SuiteOutcome> {
  const json = join(runDirectory.directory, `${name}.json`);
  const vitest = join(repository, 'node_modules', 'vitest', 'vitest.mjs');
  stdout.write(`\n=== ${name}\n`);
  const ending = await execute({
    title: name,
    argv: [execPath, vitest, 'run', '--root', repository, ...args],
    env: { ...runDirectory.environment, CKE_TEST_REPORT: json },
    limitMilliseconds: Math.max(1000, Math.min(limitMinutes * 60_000, deadline - Date.now())),
    signal,
  });
  return countTestResults({ suite: name, ending, json: existsSync(json) ? readFileSync(json, 'utf8') : undefined });
}

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, stdout } from 'node:process';
import { repository } from '../../lab/state.ts';
import { countTestResults } from './count.ts';
import type { SuiteOutcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './run-directory.ts';

/** One project of vitest.config.ts. */
export interface Suite {
  readonly name: string;
  /** A suite that hangs is stopped after this time. */
  readonly limitMinutes: number;
}

/** These suites keep the CPUs busy, so they run one after the other. */
export const cpuBoundSuites: readonly Suite[] = [
  { name: 'unit', limitMinutes: 20 },
  { name: 'simulation', limitMinutes: 20 },
  { name: 'workflow', limitMinutes: 20 },
];

/** This suite often waits for servers and deadlines, so it runs in parallel with the CPU-bound suites. */
export const ioBoundSuite: Suite = { name: 'integration', limitMinutes: 35 };

/** The e2e tests run alone. A cluster that lacks CPU time retries its steps, and the whole run then takes longer. */
export const e2eSuite: Suite = { name: 'e2e', limitMinutes: 75 };

/** Runs a suite and counts its tests. Stops the suite at its own time limit, or at the deadline of the whole run. */
export async function runSuite(
  { name, limitMinutes }: Suite,
  { runDirectory, signal, deadline }: RunContext,
): Promise<SuiteOutcome> {
  const json = join(runDirectory.directory, `${name}.json`);
  const vitest = join(repository, 'node_modules', 'vitest', 'vitest.mjs');
  stdout.write(`\n=== ${name}\n`);
  const ending = await execute({
    title: name,
    argv: [execPath, vitest, 'run', '--project', name, '--root', repository],
    env: { ...runDirectory.environment, CKE_TEST_REPORT: json },
    limitMilliseconds: Math.max(1000, Math.min(limitMinutes * 60_000, deadline - Date.now())),
    signal,
  });
  return countTestResults({ suite: name, ending, json: existsSync(json) ? readFileSync(json, 'utf8') : undefined });
}

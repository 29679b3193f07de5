import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, stdout } from 'node:process';
import { repository } from '../../lab/state.ts';
import { count } from './count.ts';
import type { Outcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './place.ts';

/** One run of vitest. */
export interface Suite {
  readonly name: string;
  /** The project of vitest.config.ts; by default, the project of the same name. */
  readonly project?: string;
  /** Arguments that select some of the project's files. */
  readonly selection?: readonly string[];
  readonly niceness?: number;
}

/** These end-to-end tests start from bare machines, so they need not wait for the cluster that the other end-to-end tests share. */
const interruptedBuilds = ['test/e2e/worker-killed.test.ts', 'test/e2e/servers-away.test.ts'];

/** These suites wait for servers and deadlines much of the time, so they run side by side. */
export const waitingSuites: readonly Suite[] = [
  { name: 'integration' },
  { name: 'e2e, interrupted builds', project: 'e2e', selection: interruptedBuilds },
];

/** The end-to-end tests ("stories") that share one cluster. They take longest, and leave a third of the CPU time unused. */
export const stories: Suite = { name: 'e2e', selection: interruptedBuilds.flatMap((file) => ['--exclude', file]) };

/** These suites run one after the other beside the stories, at a lower priority. */
export const backgroundSuites: readonly Suite[] = [
  { name: 'workflow', niceness: 5 },
  { name: 'unit', niceness: 10 },
  { name: 'simulation', niceness: 10 },
];

/** Runs a suite, at most until the deadline of the whole run, and counts its tests. */
export async function runSuite(suite: Suite, { place, signal, end }: RunContext): Promise<Outcome> {
  const { name, project = name, selection = [], niceness } = suite;
  const json = join(place.directory, `${name}.json`);
  const vitest = join(repository, 'node_modules', 'vitest', 'vitest.mjs');
  stdout.write(`\n=== ${name}\n`);
  const ending = await execute({
    title: name,
    argv: [execPath, vitest, 'run', '--project', project, '--root', repository, ...selection],
    env: { ...place.environment, CKE_TEST_REPORT: json },
    limitMilliseconds: Math.max(1000, end - Date.now()),
    niceness,
    signal,
  });
  return count({ suite: name, ending, json: existsSync(json) ? readFileSync(json, 'utf8') : undefined });
}

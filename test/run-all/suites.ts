import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, stdout } from 'node:process';
import { repository } from '../../lab/state.ts';
import { count } from './count.ts';
import type { Outcome } from './count.ts';
import { execute } from './execute.ts';
import type { RunContext } from './place.ts';

/** One project of vitest.config.ts. */
export interface Suite {
  readonly name: string;
  readonly niceness?: number;
}

/** These suites wait for servers and deadlines much of the time, so they run side by side. */
export const waitingSuites: readonly Suite[] = [{ name: 'integration' }, { name: 'workflow' }];

/**
 * The end-to-end tests ("stories") take longest. They leave a third of the CPU time unused, but no suite with deadlines may run beside
 * them: when a cluster is short of CPU time, it retries, and the retries take even more CPU time.
 */
export const stories: Suite = { name: 'e2e' };

/** These suites only compute. They run beside the stories, at a low priority. */
export const backgroundSuites: readonly Suite[] = [
  { name: 'unit', niceness: 12 },
  { name: 'simulation', niceness: 12 },
];

/** Runs a suite, at most until the deadline of the whole run, and counts its tests. */
export async function runSuite({ name, niceness }: Suite, { place, signal, end }: RunContext): Promise<Outcome> {
  const json = join(place.directory, `${name}.json`);
  const vitest = join(repository, 'node_modules', 'vitest', 'vitest.mjs');
  stdout.write(`\n=== ${name}\n`);
  const ending = await execute({
    title: name,
    argv: [execPath, vitest, 'run', '--project', name, '--root', repository],
    env: { ...place.environment, CKE_TEST_REPORT: json },
    limitMilliseconds: Math.max(1000, end - Date.now()),
    niceness,
    signal,
  });
  return count({ suite: name, ending, json: existsSync(json) ? readFileSync(json, 'utf8') : undefined });
}

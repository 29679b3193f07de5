import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import type { Edit } from './mutate.ts';
import { withMutatedTree } from './mutated-tree.ts';

/** A test that must fail when a guard is removed. Used for guards that are too low-level for the simulation's model. */
export interface NamedTest {
  /** The name of a project in vitest.config.ts. */
  project: 'unit' | 'workflow' | 'integration';
  /** The path, relative to the repository root. */
  file: string;
  /** The test's title, or a part of the title that appears literally in the file. An empty string selects all tests in the file. */
  name: string;
}

interface Report {
  testResults: { assertionResults: { fullName: string; status: string }[] }[];
}

/**
 * Whether the test fails on the mutated sources.
 * @throws Error if the test does not run at all, because such a test has not caught the mutant
 */
export function failsWhenMutated(edits: readonly Edit[], test: NamedTest, signal?: AbortSignal): Promise<boolean> {
  return withMutatedTree(edits, async (directory) => {
    const report = join(directory, 'named-test.json');
    const output = await runVitest(directory, [...argumentsFor(test), `--outputFile=${report}`], signal);
    const { testResults }: Report = existsSync(report)
      ? (JSON.parse(readFileSync(report, 'utf8')) as Report)
      : { testResults: [] };
    const results = testResults.flatMap(({ assertionResults }) => assertionResults);
    const statuses = results.filter(({ fullName }) => fullName.includes(test.name)).map(({ status }) => status);
    const hasRun = statuses.some((status) => status === 'failed' || status === 'passed');
    if (!hasRun && signal?.aborted !== true) throw new Error(`${test.file}: "${test.name}" did not run\n${output}`);
    return statuses.includes('failed');
  });
}

const argumentsFor = ({ project, file, name }: NamedTest): string[] => {
  const pattern = name.replaceAll(/[.*+?^${}()|[\]\\]/gu, String.raw`\$&`);
  return ['run', '--project', project, file, `--testNamePattern=${pattern || '.'}`, '--retry=0', '--reporter=json'];
};

/** The environment without the test runner's variables, in case this code is itself called from a test. */
const envWithoutVitest = Object.fromEntries(
  Object.entries(env).filter(([name]) => !/^(VITEST|NODE_OPTIONS|CKE_TEST)/u.test(name)),
);

function runVitest(directory: string, args: string[], signal?: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const vitest = join(directory, 'node_modules', 'vitest', 'vitest.mjs');
    const child = spawn(execPath, [vitest, ...args], {
      cwd: directory,
      env: envWithoutVitest,
      ...(signal && { signal }),
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
    child.once('error', (error) => (error.name === 'AbortError' ? undefined : reject(error)));
    child.once('close', () => resolve(output.slice(-2000)));
  });
}

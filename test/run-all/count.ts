import { z } from 'zod';

/** How one part of `npm test` ended. */
export interface SuiteOutcome {
  readonly suite: string;
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly milliseconds: number;
  /** The names of the failed tests, or the reason why the suite failed as a whole. */
  readonly failures: readonly string[];
  /** The tests that passed only on a retry. */
  readonly retried?: readonly string[];
  readonly files?: readonly Pick<FileResult, 'name' | 'milliseconds'>[];
}

/** How the test runner's process ended. */
export interface RunnerExit {
  readonly kind: 'exited' | 'out of time' | 'cancelled';
  readonly code: number;
  readonly milliseconds: number;
}

const fileResult = z.object({
  name: z.string(),
  state: z.string(),
  /** Why the file failed as a whole; otherwise empty. */
  message: z.string(),
  milliseconds: z.number(),
  tests: z.array(z.object({ name: z.string(), state: z.string(), retried: z.boolean() })),
});

/** What reporter.ts writes about each test file. */
export type FileResult = z.infer<typeof fileResult>;

export interface CountInput {
  readonly suite: string;
  readonly ending: RunnerExit;
  /** Text of the JSON report; undefined when the runner wrote none. */
  readonly json: string | undefined;
}

/**
 * Counts the tests of one suite. Anything that could hide failures counts as a failure itself: a file that could not be loaded, a failed
 * hook, a run with no tests, and a runner that ended with an error but named no failed test.
 */
export function countTestResults({ suite, ending, json }: CountInput): SuiteOutcome {
  const files = json === undefined ? [] : filesIn(json);
  const tests = files.flatMap((file) => file.tests);
  const withState = (state: string) => tests.filter((test) => test.state === state);
  const failures = [
    ...withState('failed').map(({ name }) => name),
    ...files.filter(isBrokenFile).map(({ name, message }) => `${name}: ${firstLine(message)}`),
  ];
  const passed = withState('passed').length;
  const runnerFailure = whyRunnerFailed({ ending, json, tests: tests.length, failures: failures.length });
  return {
    suite,
    passed,
    failed: failures.length + (runnerFailure === undefined ? 0 : 1),
    skipped: tests.length - passed - withState('failed').length,
    milliseconds: ending.milliseconds,
    failures: runnerFailure === undefined ? failures : [...failures, runnerFailure],
    retried: tests.filter(({ retried }) => retried).map(({ name }) => name),
    files,
  };
}

function filesIn(json: string): FileResult[] {
  try {
    return z.array(fileResult).parse(JSON.parse(json));
  } catch {
    return [];
  }
}

const isBrokenFile = ({ state, tests }: FileResult): boolean =>
  state === 'failed' && !tests.some((test) => test.state === 'failed');

const firstLine = (text: string): string => text.split('\n')[0] || 'the file failed while loading or in a hook';

interface RunnerTotals {
  ending: RunnerExit;
  json: string | undefined;
  tests: number;
  failures: number;
}

function whyRunnerFailed({ ending, json, tests, failures }: RunnerTotals): string | undefined {
  const minutes = Math.round(ending.milliseconds / 60_000);
  if (ending.kind === 'out of time') return `stopped: not done within ${minutes} min`;
  if (ending.kind === 'cancelled') return 'stopped: the run was cancelled';
  if (json === undefined) return `the runner ended with exit code ${ending.code} and no report`;
  if (tests === 0 && failures === 0) return 'no tests were found';
  if (ending.code !== 0 && failures === 0) return `exit code ${ending.code}, though no test failed`;
  return undefined;
}

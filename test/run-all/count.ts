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
}

/** How the test runner's process ended. */
export interface RunnerExit {
  readonly kind: 'exited' | 'out of time' | 'cancelled';
  readonly code: number;
  readonly milliseconds: number;
}

/** The part of vitest's JSON report that is counted. */
const report = z.object({
  testResults: z.array(
    z.object({
      name: z.string(),
      status: z.string(),
      message: z.string().optional(),
      assertionResults: z.array(z.object({ status: z.string(), fullName: z.string() })),
    }),
  ),
});

type FileResult = z.infer<typeof report>['testResults'][number];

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
  const tests = files.flatMap(({ assertionResults }) => assertionResults);
  const withStatus = (status: string) => tests.filter((test) => test.status === status);
  const failures = [
    ...withStatus('failed').map(({ fullName }) => fullName),
    ...files.filter(isBrokenFile).map(({ name, message }) => `${name}: ${firstLine(message)}`),
  ];
  const passed = withStatus('passed').length;
  const runnerFailure = whyRunnerFailed({ ending, json, tests: tests.length, failures: failures.length });
  return {
    suite,
    passed,
    failed: failures.length + (runnerFailure === undefined ? 0 : 1),
    skipped: tests.length - passed - withStatus('failed').length,
    milliseconds: ending.milliseconds,
    failures: runnerFailure === undefined ? failures : [...failures, runnerFailure],
  };
}

function filesIn(json: string): FileResult[] {
  try {
    return report.parse(JSON.parse(json)).testResults;
  } catch {
    return [];
  }
}

const isBrokenFile = ({ status, assertionResults }: FileResult): boolean =>
  status === 'failed' && !assertionResults.some((test) => test.status === 'failed');

const firstLine = (text = ''): string => text.split('\n')[0] || 'the file failed while loading or in a hook';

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

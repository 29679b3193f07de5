import Table from 'cli-table3';
import type { SuiteOutcome } from './count.ts';
import { minutesAndSeconds } from './execute.ts';

/** The outcome of a suite that failed as a whole: one failure, with the reason. */
export function failedSuiteOutcome(suite: string, why: string): SuiteOutcome {
  return { suite, passed: 0, failed: 1, skipped: 0, milliseconds: 0, failures: [why] };
}

/** Counts the passed and the failed tests of all suites. */
export function totalsOf(outcomes: readonly SuiteOutcome[]): { passed: number; failed: number } {
  const sum = (key: 'passed' | 'failed') => outcomes.reduce((total, outcome) => total + outcome[key], 0);
  return { passed: sum('passed'), failed: sum('failed') };
}

/** The summary: the ten slowest files, a table of suites, each retry and failure by name, and `N passed, N failed` as the very last line. */
export function verdictText(outcomes: readonly SuiteOutcome[]): string {
  const table = new Table({
    head: ['', 'passed', 'failed', 'skipped', 'time'],
    colAligns: ['left', 'right', 'right', 'right', 'right'],
    style: { head: [], border: [] },
  });
  for (const { suite, passed, failed, skipped, milliseconds } of outcomes)
    table.push([suite, passed, failed, skipped, minutesAndSeconds(milliseconds)]);
  const failureLines = outcomes.flatMap(({ suite, failures }) =>
    failures.map((failure) => `failed  ${suite}: ${failure}`),
  );
  const retryLines = outcomes.flatMap(({ suite, retried = [] }) =>
    retried.map((test) => `passed only on a retry  ${suite}: ${test}`),
  );
  const slowLines = outcomes
    .flatMap(({ files = [] }) => files)
    .toSorted((a, b) => b.milliseconds - a.milliseconds)
    .slice(0, 10)
    .map(({ name, milliseconds }) => `slow  ${minutesAndSeconds(milliseconds).padStart(11)}  ${name}`);
  const { passed, failed } = totalsOf(outcomes);
  return `\n${[...slowLines, table.toString(), ...retryLines, ...failureLines, `${passed} passed, ${failed} failed`].join('\n')}\n`;
}

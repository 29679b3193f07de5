import { describe, expect, test } from 'vitest';
import { countTestResults } from '../run-all/count.ts';
import type { RunnerExit } from '../run-all/count.ts';
import { totalsOf, verdictText } from '../run-all/verdict.ts';

const exitedWith = (code: number): RunnerExit => ({ kind: 'exited', code, milliseconds: 1000 });

const fileResult = (status: string, tests: readonly string[], message = '') => ({
  name: 'a.test.ts',
  status,
  message,
  assertionResults: tests.map((state, index) => ({ status: state, fullName: `test ${index}` })),
});

const jsonReport = (...testResults: object[]): string => JSON.stringify({ testResults });

describe('counting passed and failed tests', () => {
  test.each([
    ['all tests pass', exitedWith(0), jsonReport(fileResult('passed', ['passed', 'passed'])), 2, 0],
    ['one test fails', exitedWith(1), jsonReport(fileResult('failed', ['passed', 'failed'])), 1, 1],
    [
      'a file cannot be loaded',
      exitedWith(1),
      jsonReport(fileResult('failed', []), fileResult('passed', ['passed'])),
      1,
      1,
    ],
    [
      'a hook fails and its tests are skipped',
      exitedWith(1),
      jsonReport(fileResult('failed', ['skipped', 'skipped'])),
      0,
      1,
    ],
    [
      'skipped tests count as neither passed nor failed',
      exitedWith(0),
      jsonReport(fileResult('passed', ['passed', 'pending'])),
      1,
      0,
    ],
    ['there are no tests', exitedWith(0), jsonReport(), 0, 1],
    ['the runner crashes before it writes its report', exitedWith(134), undefined, 0, 1],
    ['the report is cut off', exitedWith(1), '{"testResults": [', 0, 1],
    [
      'the runner exits with an error after its tests have passed',
      exitedWith(1),
      jsonReport(fileResult('passed', ['passed'])),
      1,
      1,
    ],
    ['the runner hangs', { kind: 'out of time', code: 128, milliseconds: 180_000 } as const, undefined, 0, 1],
    ['a person cancels the run', { kind: 'cancelled', code: 128, milliseconds: 1000 } as const, undefined, 0, 1],
  ])('%s', (_case, ending, report, passed, failed) => {
    expect(countTestResults({ suite: 'unit', ending, json: report })).toMatchObject({ passed, failed });
  });

  test('failed tests and files are listed by name', () => {
    const report = jsonReport(fileResult('failed', ['failed']), fileResult('failed', [], 'SyntaxError: no\n  at x'));
    expect(countTestResults({ suite: 'unit', ending: exitedWith(1), json: report }).failures).toEqual([
      'test 0',
      'a.test.ts: SyntaxError: no',
    ]);
  });
});

test('the last line shows the totals of all suites', () => {
  const suiteResults = [
    countTestResults({
      suite: 'unit',
      ending: exitedWith(0),
      json: jsonReport(fileResult('passed', ['passed', 'passed'])),
    }),
    countTestResults({
      suite: 'e2e',
      ending: exitedWith(1),
      json: jsonReport(fileResult('failed', ['passed', 'failed'])),
    }),
  ];
  expect(totalsOf(suiteResults)).toEqual({ passed: 3, failed: 1 });
  expect(verdictText(suiteResults).split('\n').at(-2)).toBe('3 passed, 1 failed');
  expect(verdictText(suiteResults)).toContain('failed  e2e: test 1');
});

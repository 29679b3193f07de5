import { globSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { repository } from '../../lab/state.ts';
import { countTestResults } from '../run-all/count.ts';
import type { RunnerExit } from '../run-all/count.ts';
import { selectionOf } from '../run-all/selection.ts';
import { totalsOf, verdictText } from '../run-all/verdict.ts';
import { fileOf, suiteInTurn, suites, suitesThatRun } from '../scenarios/suites.ts';

const exitedWith = (code: number): RunnerExit => ({ kind: 'exited', code, milliseconds: 1000 });

const fileResult = (status: string, tests: readonly string[], message = '') => ({
  name: 'a.test.ts',
  state: status,
  message,
  milliseconds: 1000,
  tests: tests.map((state, index) => ({ state, name: `test ${index}`, retried: false })),
});

const jsonReport = (...files: object[]): string => JSON.stringify(files);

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
    ['the report is cut off', exitedWith(1), '[{"name":', 0, 1],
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
      suite: 'story',
      ending: exitedWith(1),
      json: jsonReport(fileResult('failed', ['passed', 'failed'])),
    }),
  ];
  expect(totalsOf(suiteResults)).toEqual({ passed: 3, failed: 1 });
  expect(verdictText(suiteResults).split('\n').at(-2)).toBe('3 passed, 1 failed');
  expect(verdictText(suiteResults)).toContain('failed  story: test 1');
});

test('the summary names the tests that passed only on a retry, and the ten slowest files', () => {
  const files = Array.from({ length: 12 }, (_, index) => ({
    ...fileResult('passed', []),
    name: `file-${index}`,
    milliseconds: index * 1000,
    tests: [{ name: `test of file-${index}`, state: 'passed', retried: index === 1 }],
  }));
  const text = verdictText([countTestResults({ suite: 'unit', ending: exitedWith(0), json: jsonReport(...files) })]);
  expect(text.match(/(?<=^slow.*file-)\d+/gm)).toEqual(['11', '10', '9', '8', '7', '6', '5', '4', '3', '2']);
  expect(text.match(/test of .*/g)).toEqual(['test of file-1']);
});

describe('suites', () => {
  test('every scenario is in exactly one suite', () => {
    const listed = Object.values(suites).flatMap(({ scenarios }) => scenarios.map(fileOf));
    expect(listed.toSorted()).toEqual(globSync('test/scenarios/**/*.test.ts', { cwd: repository }).toSorted());
  });

  test('consecutive commits give every suite its turn', () => {
    const names = suitesThatRun('in turn');
    expect(new Set(names.map((_, index) => suiteInTurn(1000 + index)))).toEqual(new Set(names));
  });

  test.each([
    [[], { basics: true, suites: ['story'] }],
    [['--and-suite-in-turn'], { basics: true, suites: ['story', suiteInTurn(7)] }],
    [['--suites', 'backups', 'etcd'], { basics: false, suites: ['backups', 'etcd'] }],
    [['--all'], { basics: true, suites: suitesThatRun('always', 'in turn') }],
    [['--all', '--release'], { basics: true, suites: Object.keys(suites) }],
  ])('the arguments %j', (args, selection) => {
    expect(selectionOf(args, () => 7)).toMatchObject(selection);
  });

  test.each([[['--suites']], [['--suites', 'backup']], [['--suites', 'constructor']], [['backups']], [['--release']]])(
    'the arguments %j select nothing',
    (args) => expect(selectionOf(args, () => 7)).toBeUndefined(),
  );
});

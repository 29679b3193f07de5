import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { limits } from '../conformance/limits.ts';
import { resultsOf, succeeded } from '../conformance/report.ts';

const spec = (text: string, State: string, label = 'Conformance') => ({
  ContainerHierarchyTexts: ['[sig-node]', 'Pods'],
  ContainerHierarchyLabels: [['sig-node'], []],
  LeafNodeText: text,
  LeafNodeLabels: [label],
  State,
});

const results = (...SpecReports: ReturnType<typeof spec>[]) =>
  resultsOf(JSON.stringify([{ SpecReports }]), {
    focus: /Pods should/,
    skip: /slowly/,
    limits: [{ test: 'should fly', why: 'no wings' }],
  });

test('only the selected conformance tests are counted', () => {
  const unselected = [
    spec('may run', 'skipped'),
    spec('should run slowly', 'skipped'),
    spec('should', 'skipped', 'Slow'),
  ];
  expect(results(spec('should run', 'passed'), ...unselected)).toEqual([
    { name: '[sig-node] Pods should run', sig: 'sig-node', outcome: 'passed' },
  ]);
});

test.each([
  ['should fly', 'skipped', 'skipped', true],
  ['should stop', 'skipped', 'not run', false],
  ['should stop', 'failed', 'failed', false],
  ['should stop', 'timedout', 'failed', false],
])('"%s" in the state %s counts as %s', (text, state, outcome, success) => {
  const both = results(spec('should run', 'passed'), spec(text, state));
  expect([both[1]?.outcome, succeeded(both)]).toEqual([outcome, success]);
});

test('a run in which no test ran fails', () => {
  expect([results(), results(spec('should fly', 'skipped'))].map(succeeded)).toEqual([false, false]);
});

test.each(limits)('the manual lists "$test" among the tests that the lab can’t run', (limit) => {
  expect(readFileSync(new URL('../../docs/reference/conformance.md', import.meta.url), 'utf8')).toContain(limit.test);
});

import { expect, test } from 'vitest';
import { mayEarlierStepsRun, type OperationSnapshot } from './earlier-steps.ts';

const at = (since: string, round: number): OperationSnapshot => ({ since, round, running: [] });

test.each<[string, OperationSnapshot, OperationSnapshot, boolean]>([
  ['no operation was running', undefined, at('10:00', 1), false],
  ['the same round', at('10:00', 3), at('10:00', 3), true],
  ['the next round, which may have been planned before the pause', at('10:00', 3), at('10:00', 4), true],
  ['two rounds later', at('10:00', 3), at('10:00', 5), false],
  ['the operation has ended', at('10:00', 3), undefined, false],
  ['another operation', at('10:00', 3), at('10:01', 1), false],
])('can steps planned before a pause still be running? %s', (_case, first, now, expected) => {
  expect(mayEarlierStepsRun(first, now)).toBe(expected);
});

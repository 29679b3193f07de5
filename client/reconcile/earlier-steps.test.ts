import { expect, test } from 'vitest';
import { mayEarlierStepsRun, type OperationSnapshot } from './earlier-steps.ts';

const snapshot = (since: string, round: number): OperationSnapshot => ({ since, round, running: [] });

test.each<[string, OperationSnapshot, OperationSnapshot, boolean]>([
  ['no operation was running', undefined, snapshot('10:00', 1), false],
  ['the same round', snapshot('10:00', 3), snapshot('10:00', 3), true],
  ['the next round, which may have been planned before the pause', snapshot('10:00', 3), snapshot('10:00', 4), true],
  ['two rounds later', snapshot('10:00', 3), snapshot('10:00', 5), false],
  ['the operation has ended', snapshot('10:00', 3), undefined, false],
  ['another operation', snapshot('10:00', 3), snapshot('10:01', 1), false],
])('can steps planned before the cluster was paused still be running? %s', (_case, first, current, expected) => {
  expect(mayEarlierStepsRun(first, current)).toBe(expected);
});

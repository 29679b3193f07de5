import { expect, test } from 'vitest';
import { pollDelayAfter } from './poll-delay.ts';

test.each<[waited: number, pause: number]>([
  [0, 200],
  [1_000, 200],
  [3_000, 600],
  [45_000, 1_000],
])('after waiting %i ms, a step checks again in %i ms', (waited, pause) => {
  expect(pollDelayAfter(waited)).toBe(pause);
});

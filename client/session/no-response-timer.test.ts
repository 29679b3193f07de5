import { expect, test } from 'vitest';
import { createNoResponseTimer } from './no-response-timer.ts';

test('an unresponsive server is retried until it has been silent for 120 s', () => {
  let now = 0;
  const timer = createNoResponseTimer(() => now);
  expect(timer.onNoResponse()).toBe('try again');
  now = 119_000;
  expect(timer.onNoResponse()).toBe('try again');
  timer.onResponse();
  now = 200_000;
  expect(timer.onNoResponse(), 'a response resets the timer').toBe('try again');
  now = 320_000;
  expect(timer.onNoResponse()).toBe('give up');
});

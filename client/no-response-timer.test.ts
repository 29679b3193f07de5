import { expect, test } from 'vitest';
import { createNoResponseTimer } from './no-response-timer.ts';

test('an unresponsive server is retried until it has been silent for 120 s', () => {
  let now = 0;
  const silence = createNoResponseTimer(() => now);
  expect(silence.unheard()).toBe('try again');
  now = 119_000;
  expect(silence.unheard()).toBe('try again');
  silence.heard();
  now = 200_000;
  expect(silence.unheard(), 'a response resets the timer').toBe('try again');
  now = 320_000;
  expect(silence.unheard()).toBe('give up');
});

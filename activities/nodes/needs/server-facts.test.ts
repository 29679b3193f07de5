import { afterEach, expect, test, vi } from 'vitest';
import { clockOffsetOf } from './server-facts.ts';

afterEach(() => void vi.useRealTimers());

test.each([
  ['a right clock', 'clock 1777165239.049337520\n', 0, 0],
  ['a right clock, read at the end of a slow call', 'clock 1777165247.049337520\n', 8000, 0],
  ['a warning of sudo', 'sudo: unable to resolve host a\nclock 1777165239.049337520\n', 0, 0],
  ['a date without %N', 'clock 1777165239.%N\n', 0, 0],
  ['a clock that is ahead', 'clock 1777165241.049337520\n', 100, 1900],
])('the error of a clock that is certain: %s', async (_which, output, duration, error) => {
  vi.useFakeTimers({ now: 1_777_165_239_049 });
  const run = async () => (vi.advanceTimersByTime(duration), { exitCode: 0, output });
  const { milliseconds, uncertainty } = await clockOffsetOf({ run });
  expect(Math.max(0, Math.abs(milliseconds) - uncertainty)).toBe(error);
});

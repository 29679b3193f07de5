import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { failFastAfterFailures } from './fail-fast.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Calls `ask`. Returns its answer or error message, and the elapsed milliseconds. */
async function ended(ask: () => Promise<string>): Promise<[string, number]> {
  const begun = Date.now();
  const end = ask().then(
    (answer): [string, number] => [answer, Date.now() - begun],
    (error: Error): [string, number] => [error.message, Date.now() - begun],
  );
  await vi.advanceTimersByTimeAsync(10_000);
  return end;
}

test('after a server has failed twice, callers wait only one second for it, until it answers again', async () => {
  let takes = 5_000;
  const list = failFastAfterFailures(async () => {
    await new Promise((resolve) => setTimeout(resolve, takes));
    if (takes === 5_000) throw new Error('no answer within 5 s');
    return 'a list';
  });
  expect(await ended(list)).toEqual(['no answer within 5 s', 5_000]);
  expect(await ended(list)).toEqual(['no answer within 5 s', 5_000]);
  expect(await ended(list)).toEqual(['no answer within 5 s', 1_000]);
  takes = 3_000;
  expect(await ended(list)).toEqual(['no answer within 5 s', 1_000]);
  expect(await ended(list)).toEqual(['a list', 3_000]);
});

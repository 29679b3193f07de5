import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { failFastAfterFailures } from './docker/docker.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Calls `call`. Returns its answer or error message, and the elapsed milliseconds. */
async function timeCall(call: () => Promise<string>): Promise<[string, number]> {
  const startedAt = Date.now();
  const result = call().then(
    (answer): [string, number] => [answer, Date.now() - startedAt],
    (error: Error): [string, number] => [error.message, Date.now() - startedAt],
  );
  await vi.advanceTimersByTimeAsync(10_000);
  return result;
}

test('after two failures, callers wait at most one second; once the server answers again, they wait the full time', async () => {
  let delayMilliseconds = 5_000;
  const list = failFastAfterFailures(async () => {
    await new Promise((resolve) => setTimeout(resolve, delayMilliseconds));
    if (delayMilliseconds === 5_000) throw new Error('no answer within 5 s');
    return 'a list';
  });
  expect(await timeCall(list)).toEqual(['no answer within 5 s', 5_000]);
  expect(await timeCall(list)).toEqual(['no answer within 5 s', 5_000]);
  expect(await timeCall(list)).toEqual(['no answer within 5 s', 1_000]);
  delayMilliseconds = 3_000;
  expect(await timeCall(list)).toEqual(['no answer within 5 s', 1_000]);
  expect(await timeCall(list)).toEqual(['a list', 3_000]);
});

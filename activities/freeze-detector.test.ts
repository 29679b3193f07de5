import { describe, expect, test } from 'vitest';
import { createFreezeDetector, wasAttemptFrozen, runWithFreezeDetector } from './freeze-detector.ts';

/** Sends a heartbeat at each of these times. Returns whether the activity attempt then counts as frozen. */
async function verdictAfterBeats(...seconds: number[]): Promise<string> {
  const clock = { now: 0 };
  const detector = createFreezeDetector(() => clock.now);
  return runWithFreezeDetector(detector, async () => {
    const answers = seconds.map((at) => {
      clock.now = at * 1000;
      return wasAttemptFrozen();
    });
    return answers.at(-1) === true ? 'frozen' : 'not frozen';
  });
}

describe('an activity attempt may continue (E-04)', () => {
  test.each<[string, number[], string]>([
    ['while heartbeats are regular', [2, 4, 6, 8], 'not frozen'],
    ['when a heartbeat is slightly late', [2, 8], 'not frozen'],
    ['but not after the worker was frozen', [2, 30], 'frozen'],
    ['but not after a freeze, even if a heartbeat runs before the check', [2, 30, 30.1], 'frozen'],
  ])('%s', async (_, seconds, wanted) => expect(await verdictAfterBeats(...seconds)).toBe(wanted));

  test('code outside an activity never counts as frozen', () => expect(wasAttemptFrozen()).toBe(false));
});

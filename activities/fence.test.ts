import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createFence } from './fence.ts';

const startToCloseTimeoutMs = 60_000;
const mandate = { cluster: 'demo', epoch: 7 };

interface Attempt {
  /** The age of the activity attempt when it calls the fence, in seconds. */
  seconds: number;
  /** The age of the attempt, in seconds, after the fence has read the current epoch. */
  secondsAfterRead?: number;
  cancelled?: 'yes';
  /** The fencing epoch in the store. */
  currentEpoch?: number;
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }));
afterEach(() => void vi.useRealTimers());

/** Returns the fence's verdict on an activity attempt. Time passes only while the epoch is read. */
function fenceVerdict({
  seconds,
  secondsAfterRead = seconds,
  cancelled,
  currentEpoch = mandate.epoch,
}: Attempt): Promise<string> {
  const begun = Date.now();
  const info = { startToCloseTimeoutMs, currentAttemptScheduledTimestampMs: begun };
  const environment = new MockActivityEnvironment(info, { logger: new DefaultLogger('ERROR') });
  if (cancelled) environment.cancel();
  vi.setSystemTime(begun + seconds * 1000);
  const fence = createFence({
    assertCurrent: async (_cluster, epoch) => {
      vi.setSystemTime(begun + secondsAfterRead * 1000);
      if (epoch !== currentEpoch) throw new Error('a newer operation has taken over');
    },
  });
  return environment
    .run(() => fence.mayAct(mandate))
    .then(
      () => 'it may act',
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
}

describe('an activity attempt', () => {
  test.each<[string, Attempt, RegExp]>([
    ['may act when it has just started', { seconds: 1 }, /it may act/],
    ['may act until five seconds before its timeout (E-04)', { seconds: 54 }, /it may act/],
    ['may not act in the last five seconds before its timeout (E-04)', { seconds: 55 }, /is outdated/],
    ['may not act after it was cancelled (E-04)', { seconds: 1, cancelled: 'yes' }, /is outdated/],
    [
      'may not act if it became too old while the epoch was read (E-04)',
      { seconds: 1, secondsAfterRead: 55 },
      /is outdated/,
    ],
    [
      'may not act after a newer operation has begun (E-02)',
      { seconds: 1, currentEpoch: 8 },
      /a newer operation has taken over/,
    ],
  ])('%s', async (_, attempt, expected) => expect(await fenceVerdict(attempt)).toMatch(expected));
});

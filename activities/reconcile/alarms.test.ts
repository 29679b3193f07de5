import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createAlarms } from './alarms.ts';

const key = 'kube-scheduler on cp-1';

describe('how soon an alarm wakes the cluster workflow', () => {
  let wakeReasons: string[];

  beforeEach(() => {
    vi.useFakeTimers();
    wakeReasons = [];
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  const newAlarms = () => createAlarms((because) => wakeReasons.push(because));

  /** Starts a component, and crashes it after `seconds`. Returns whether the crash wakes the workflow within half a second. */
  function crashWakesWorkflow({ raise, started }: ReturnType<typeof newAlarms>, seconds: number): boolean {
    const before = wakeReasons.length;
    started(key);
    vi.advanceTimersByTime(seconds * 1000);
    raise({ key, because: `${key} died` });
    vi.advanceTimersByTime(500);
    return wakeReasons.length > before;
  }

  test('the first crash wakes the workflow at once, and simultaneous alarms become one signal', () => {
    const { raise } = newAlarms();
    raise({ key, because: 'a died' });
    raise({ key: 'other', because: 'b died' });
    vi.advanceTimersByTime(100);
    expect(wakeReasons).toEqual(['a died; b died']);
  });

  test('a crash loop wakes the workflow less and less often', () => {
    const alarms = newAlarms();
    const woke = Array.from({ length: 40 }, () => crashWakesWorkflow(alarms, 1));
    expect(woke.slice(0, 4)).toEqual([true, true, true, true]);
    expect(woke.slice(4).filter(Boolean).length, 'wake-ups after 36 crashes in a minute').toBeLessThan(8);
  });

  test('after a crash loop and a healthy run, the next crash wakes the workflow at once', () => {
    const alarms = newAlarms();
    for (let crash = 0; crash < 10; crash += 1) crashWakesWorkflow(alarms, 1);
    vi.advanceTimersByTime(60_000);
    expect(crashWakesWorkflow(alarms, 20)).toBe(true);
  });

  test('after a crash loop and 20 quiet seconds, the next alarm is still delayed if no container start was recorded', () => {
    const alarms = newAlarms();
    for (let crash = 0; crash < 10; crash += 1) crashWakesWorkflow(alarms, 1);
    vi.advanceTimersByTime(20_000);
    const before = wakeReasons.length;
    alarms.raise({ key, because: `${key} died` });
    vi.advanceTimersByTime(500);
    expect(wakeReasons).toHaveLength(before);
  });
});

test('the signal tells which of its events is a new declaration', async () => {
  const events = await new Promise((resolve) => {
    const { raise } = createAlarms((_because, all) => resolve(all));
    raise({ key: 'declaration', kind: 'declaration', because: 'any words' });
    for (const name of ['a', 'b', 'c']) raise({ key: name, because: name });
  });
  const first = [{ kind: 'declaration', because: 'any words' }, { because: 'a' }, { because: 'b' }];
  expect(events).toEqual({ first, more: 1 });
});

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createAlarms } from './alarms.ts';

const key = 'kube-scheduler on cp-1';

describe('how soon an alarm wakes the cluster workflow', () => {
  let woken: string[];

  beforeEach(() => {
    vi.useFakeTimers();
    woken = [];
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  const alarms = () => createAlarms((because) => woken.push(because));

  /** Starts a component, and crashes it after `seconds`. Returns whether the crash wakes the workflow within half a second. */
  function crashes({ raise, started }: ReturnType<typeof alarms>, seconds: number): boolean {
    const before = woken.length;
    started(key);
    vi.advanceTimersByTime(seconds * 1000);
    raise({ key, because: `${key} died` });
    vi.advanceTimersByTime(500);
    return woken.length > before;
  }

  test('the first crash wakes the workflow at once, and simultaneous alarms become one signal', () => {
    const { raise } = alarms();
    raise({ key, because: 'a died' });
    raise({ key: 'other', because: 'b died' });
    vi.advanceTimersByTime(100);
    expect(woken).toEqual(['a died; b died']);
  });

  test('a crash loop wakes the workflow less and less often', () => {
    const each = alarms();
    const woke = Array.from({ length: 40 }, () => crashes(each, 1));
    expect(woke.slice(0, 4)).toEqual([true, true, true, true]);
    expect(woke.slice(4).filter(Boolean).length, 'wake-ups after 36 crashes in a minute').toBeLessThan(8);
  });

  test('after a crash loop and a healthy run, the next crash wakes the workflow at once', () => {
    const each = alarms();
    for (let crash = 0; crash < 10; crash += 1) crashes(each, 1);
    vi.advanceTimersByTime(60_000);
    expect(crashes(each, 20)).toBe(true);
  });

  test('after a crash loop, the alarm is still delayed if the start before the crash was not seen', () => {
    const each = alarms();
    for (let crash = 0; crash < 10; crash += 1) crashes(each, 1);
    vi.advanceTimersByTime(20_000);
    const before = woken.length;
    each.raise({ key, because: `${key} died` });
    vi.advanceTimersByTime(500);
    expect(woken).toHaveLength(before);
  });
});

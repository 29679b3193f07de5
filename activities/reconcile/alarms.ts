import type { WatchEvents } from '../contracts/operations.ts';

/** Alarms that are raised within this time are merged into one signal to the cluster's workflow. */
const debounceMilliseconds = 30;

/** Upper limit on the delay of a repeated alarm. */
const longestDelayMilliseconds = 60_000;

/** After this time without an alarm, the next alarm with the same key is not delayed. */
const forgetMilliseconds = 120_000;

/** A container that ran for this long is not in a crash loop. Docker uses the same time to reset its restart delay. */
const stableRunMilliseconds = 10_000;

/** An event that wakes the cluster's workflow, such as a container's exit. It is unrelated to etcd's alarms. */
export interface Alarm {
  /** Repeated alarms with the same key are delayed. */
  key: string;
  kind?: 'declaration';
  because: string;
}

interface AlarmHistory {
  /** How many alarms were raised since the delay was last reset. */
  raised: number;
  lastAt: number;
}

export interface Alarms {
  raise: (alarm: Alarm) => void;
  /** Records that a container started, so that a crash after a long healthy run is not mistaken for a crash loop. */
  started: (key: string) => void;
}

/**
 * Collects alarms and wakes the cluster's workflow. The first four alarms with a given key wake the workflow at once. Further alarms with
 * that key are delayed more and more, so that a crash loop does not cause endless reconciliation.
 */
export function createAlarms(
  wake: (because: string, events: WatchEvents) => void,
  now: () => number = Date.now,
): Alarms {
  const histories = new Map<string, AlarmHistory>();
  const startedAt = new Map<string, number>();
  const pendingReasons = new Map<string, Omit<Alarm, 'key'>>();
  let timer: NodeJS.Timeout | undefined;
  let timerDueAt = Infinity;

  const fire = () => {
    timer = undefined;
    timerDueAt = Infinity;
    const reasons = [...new Map([...pendingReasons.values()].map((one) => [one.because, one])).values()];
    pendingReasons.clear();
    const events = { first: reasons.slice(0, 3), more: Math.max(0, reasons.length - 3) };
    if (reasons.length > 0) wake(describeEvents(events), events);
  };

  return {
    raise({ key, ...reason }) {
      const previous = histories.get(key);
      const uptimeMs = now() - (startedAt.get(key) ?? now());
      startedAt.delete(key);
      const resetsBackoff =
        previous === undefined || uptimeMs > stableRunMilliseconds || now() - previous.lastAt > forgetMilliseconds;
      const history = resetsBackoff ? { raised: 0, lastAt: now() } : previous;
      histories.set(key, { raised: history.raised + 1, lastAt: now() });
      pendingReasons.set(key, reason);
      const fireAt = now() + delayAfter(history.raised);
      if (fireAt >= timerDueAt) return;
      clearTimeout(timer);
      timerDueAt = fireAt;
      timer = setTimeout(fire, Math.max(0, fireAt - now()));
      timer.unref();
    },
    started(key) {
      startedAt.set(key, now());
    },
  };
}

export function describeEvents({ first, more }: WatchEvents): string {
  return `${first.map(({ because }) => because).join('; ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** The first four alarms are not delayed, because a few restarts (manual, or caused by a reboot) are not a crash loop yet. */
function delayAfter(raised: number): number {
  if (raised < 4) return debounceMilliseconds;
  return Math.min(longestDelayMilliseconds, 1_000 * 2 ** (raised - 3));
}

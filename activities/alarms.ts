/** Alarms within this time become one signal. */
const debounceMilliseconds = 30;

/** Longest delay of repeated alarms. */
const longestDelayMilliseconds = 60_000;

/** After this time without an alarm, the next alarm with the same key is not delayed. */
const forgetMilliseconds = 120_000;

/** A container that ran this long is not in a crash loop. After the same time Docker resets its restart delay. */
const steadyMilliseconds = 10_000;

export interface Alarm {
  /** Repeated alarms with the same key are delayed. */
  key: string;
  because: string;
}

interface Source {
  raised: number;
  lastAt: number;
}

export interface Alarms {
  raise: (alarm: Alarm) => void;
  /** Notes a start, so that a crash after a long healthy run is not taken for a crash loop. */
  started: (key: string) => void;
}

/**
 * Collects alarms and wakes the cluster: at once for the first alarms of a key, with a growing delay for repeated alarms, since a crash
 * loop must not make the cluster reconcile without end.
 */
export function createAlarms(wake: (because: string) => void, now: () => number = Date.now): Alarms {
  const sources = new Map<string, Source>();
  const startedAt = new Map<string, number>();
  const waiting = new Map<string, string>();
  let timer: NodeJS.Timeout | undefined;
  let due = Infinity;

  const fire = () => {
    timer = undefined;
    due = Infinity;
    const reasons = [...new Set(waiting.values())];
    waiting.clear();
    const more = reasons.length > 3 ? ` and ${reasons.length - 3} more` : '';
    if (reasons.length > 0) wake(`${reasons.slice(0, 3).join('; ')}${more}`);
  };

  return {
    raise({ key, because }) {
      const known = sources.get(key);
      const lived = now() - (startedAt.get(key) ?? now());
      startedAt.delete(key);
      const fresh = known === undefined || lived > steadyMilliseconds || now() - known.lastAt > forgetMilliseconds;
      const source = fresh ? { raised: 0, lastAt: now() } : known;
      sources.set(key, { raised: source.raised + 1, lastAt: now() });
      waiting.set(key, because);
      const at = now() + delayAfter(source.raised);
      if (at >= due) return;
      clearTimeout(timer);
      due = at;
      timer = setTimeout(fire, Math.max(0, at - now()));
      timer.unref();
    },
    started(key) {
      startedAt.set(key, now());
    },
  };
}

/** The first four alarms are not delayed: a few restarts, by hand or by a reboot, are not a crash loop yet. */
function delayAfter(raised: number): number {
  if (raised < 4) return debounceMilliseconds;
  return Math.min(longestDelayMilliseconds, 1_000 * 2 ** (raised - 3));
}

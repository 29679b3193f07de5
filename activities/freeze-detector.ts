import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * An activity attempt counts as frozen after this many milliseconds without a heartbeat. By the time a frozen attempt resumes, Temporal
 * may have started the next attempt (E-04).
 */
const maxHeartbeatGapMs = 7_000;

/** Detects, with a monotonic clock, that an activity attempt has frozen. After a freeze, the attempt must make no more changes. */
export interface FreezeDetector {
  /** Records a heartbeat. Returns `kept` if the attempt has never frozen. After a freeze, every call returns `lost`. */
  beat(): 'kept' | 'lost';
}

const freezeDetectors = new AsyncLocalStorage<FreezeDetector>();

export function createFreezeDetector(now: () => number = () => performance.now()): FreezeDetector {
  const state = { last: now(), isLost: false };
  return {
    beat: () => {
      const at = now();
      state.isLost ||= at - state.last > maxHeartbeatGapMs;
      state.last = at;
      return state.isLost ? 'lost' : 'kept';
    },
  };
}

/** Runs an attempt. Code inside the attempt can call `wasAttemptFrozen` before it changes anything. */
export function runWithFreezeDetector<T>(detector: FreezeDetector, attempt: () => Promise<T>): Promise<T> {
  return freezeDetectors.run(detector, attempt);
}

/** Whether the calling attempt was frozen for so long that another attempt may have replaced it. */
export function wasAttemptFrozen(): boolean {
  return freezeDetectors.getStore()?.beat() === 'lost';
}

import { asyncLocalStorage, Context } from '@temporalio/activity';
import { CkeError } from '../cluster/errors.ts';
import type { Mandate } from '../cluster/reconcile/mandates.ts';
import type { Epochs } from './store/epoch.ts';
import { wasAttemptFrozen } from './freeze-detector.ts';

/** An activity attempt stops making changes this long before its timeout. At the timeout, Temporal starts the next attempt (E-04). */
const marginMilliseconds = 5_000;

/** Keeps an outdated activity attempt from making changes. Call `mayAct` right before each side effect. */
export interface Fence {
  /** @throws CkeError Fenced when a newer operation has taken over, or this attempt is too old to act */
  mayAct(mandate: Pick<Mandate, 'cluster' | 'epoch'>): Promise<void>;
}

export function createFence(epochs: Pick<Epochs, 'assertCurrent'>): Fence {
  return {
    async mayAct({ cluster, epoch }) {
      throwIfAttemptOutdated(cluster);
      await epochs.assertCurrent(cluster, epoch);
      throwIfAttemptOutdated(cluster);
    },
  };
}

/** Whether the calling activity attempt must make no more changes (E-04). False outside of an activity. */
export function isAttemptOutdated(): boolean {
  const context = asyncLocalStorage.getStore();
  if (context === undefined) return false;
  const { info, cancellationSignal } = context;
  return (
    wasAttemptFrozen() || cancellationSignal.aborted || ageOf(info) >= info.startToCloseTimeoutMs - marginMilliseconds
  );
}

const ageOf = (info: Context['info']): number => Date.now() - info.currentAttemptScheduledTimestampMs;

function throwIfAttemptOutdated(cluster: string): void {
  const { info } = Context.current();
  if (!isAttemptOutdated()) return;
  const age = ageOf(info);
  throw new CkeError({
    code: 'Fenced',
    message: `${cluster}: this attempt is outdated and stops without further changes`,
    got: `the attempt is ${Math.round(age / 1000)} s old`,
    want: `at most ${Math.round((info.startToCloseTimeoutMs - marginMilliseconds) / 1000)} s old, not cancelled, and without a long gap between heartbeats`,
    remedy: 'retry',
  });
}

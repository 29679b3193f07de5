import { Context } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import { CkeError } from '../cluster/errors.ts';
import { createFreezeDetector, runWithFreezeDetector } from './freeze-detector.ts';

const heartbeatMilliseconds = 2_000;

/** An unexpected error's message is cut to this many characters before Temporal stores it. The rest never leaves this process. */
const maxUnexpectedMessageLength = 200;

type AnyActivity = (input: never) => Promise<unknown>;

/** An activity that throws gets at most this many attempts. An attempt whose worker crashed is still retried, up to Temporal's limit. */
const defaultMaxAttempts = 4;

interface AttemptLimits {
  attempts?: number;
  /** Limit on attempts while Vault is sealed or unreachable. A low limit lets the operation fail early and report the reason. */
  attemptsIfVaultUnavailable?: number;
}

/**
 * Wraps every activity. The wrapper sends heartbeats, so that Temporal notices a crashed worker within seconds. It also converts errors
 * into Temporal failures, which have our error code as their type, a readable message, and no `cause`.
 * A failure is not retried once the attempt number reaches `attempts`. Temporal's own limit is higher, because Temporal also counts
 * attempts whose worker crashed.
 */
export function asActivities<T extends object>(
  activities: T,
  { attempts = defaultMaxAttempts, attemptsIfVaultUnavailable = attempts }: AttemptLimits = {},
): T {
  const wrapped = Object.entries(activities).map(([name, activity]) => [
    name,
    wrapActivity(activity as AnyActivity, { attempts, attemptsIfVaultUnavailable }),
  ]);
  return Object.fromEntries(wrapped) as T;
}

function wrapActivity(
  activity: AnyActivity,
  { attempts, attemptsIfVaultUnavailable }: Required<AttemptLimits>,
): AnyActivity {
  return async (input) => {
    const context = Context.current();
    const freezeDetector = createFreezeDetector();
    const heartbeatTimer = setInterval(() => {
      freezeDetector.beat();
      context.heartbeat();
    }, heartbeatMilliseconds);
    try {
      return await runWithFreezeDetector(freezeDetector, () => activity(input));
    } catch (error) {
      const limit = isVaultUnavailable(error) ? attemptsIfVaultUnavailable : attempts;
      throw asFailure(error, context.info.attempt < limit ? 'may retry' : 'last attempt');
    } finally {
      clearInterval(heartbeatTimer);
    }
  };
}

function isVaultUnavailable(error: unknown): boolean {
  return error instanceof CkeError && ['VaultSealed', 'VaultUnreachable'].includes(error.complaint.code);
}

/** Converts an activity's error into the failure that Temporal stores. An unexpected error is cut to its first line and redacted. */
export function asFailure(error: unknown, retryState: 'may retry' | 'last attempt' = 'may retry'): Error {
  if (error instanceof ApplicationFailure) return error;
  if (error instanceof Error && error.name === 'CancelledFailure') return error;
  if (!(error instanceof CkeError))
    return ApplicationFailure.create({
      message: `unforeseen: ${redact(String(error))}`,
      type: 'NotHealthy',
      nonRetryable: retryState === 'last attempt',
    });
  const { code, message, remedy, ...rest } = error.complaint;
  return ApplicationFailure.create({
    message,
    type: code,
    nonRetryable: remedy === 'never' || retryState === 'last attempt',
    details: [{ code, remedy, ...rest }],
  });
}

function redact(text: string): string {
  const [line = ''] = text.split('\n');
  return line
    .replace(/hv[sbr]\.[\w-]+/g, '<token>')
    .replace(/-----BEGIN.*/g, '<pem>')
    .slice(0, maxUnexpectedMessageLength);
}

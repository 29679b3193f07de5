import { Context } from '@temporalio/activity';
import { ApplicationFailure } from '@temporalio/common';
import { CkeError } from '../cluster/errors.ts';
import { createTurn, takingTurn } from './turn.ts';

const beatMilliseconds = 2_000;

/** Longest message of an unexpected error that is stored; the rest stays in this process. */
const unforeseenLength = 200;

type AnyActivity = (input: never) => Promise<unknown>;

/** Limit on the attempts of an activity. Attempts whose worker crashed don't count. */
const mostAttempts = 4;

interface Attempts {
  attempts?: number;
  /** Limit on attempts while Vault is sealed or unreachable. It is low, so that the operation soon ends and names the reason. */
  withoutVault?: number;
}

/**
 * Wraps every activity. The wrapper sends heartbeats, so that a crashed worker is noticed within seconds, and turns errors into failures:
 * our error code as the type, a message for people, and no cause. A failure is final once the attempt number reaches `attempts`.
 * Temporal's own limit is higher, because it also counts attempts whose worker crashed.
 */
export function asActivities<T extends object>(
  activities: T,
  { attempts = mostAttempts, withoutVault = attempts }: Attempts = {},
): T {
  const wrapped = Object.entries(activities).map(([name, activity]) => [
    name,
    beating(activity as AnyActivity, { attempts, withoutVault }),
  ]);
  return Object.fromEntries(wrapped) as T;
}

function beating(activity: AnyActivity, { attempts, withoutVault }: Required<Attempts>): AnyActivity {
  return async (input) => {
    const context = Context.current();
    const turn = createTurn();
    const beat = setInterval(() => {
      turn.beat();
      context.heartbeat();
    }, beatMilliseconds);
    try {
      return await takingTurn(turn, () => activity(input));
    } catch (error) {
      const limit = isWithoutVault(error) ? withoutVault : attempts;
      throw asFailure(error, context.info.attempt < limit ? 'may retry' : 'last attempt');
    } finally {
      clearInterval(beat);
    }
  };
}

function isWithoutVault(error: unknown): boolean {
  return error instanceof CkeError && ['VaultSealed', 'VaultUnreachable'].includes(error.complaint.code);
}

/** Turns what an activity threw into what Temporal stores. For an unexpected error, only one redacted line is stored. */
export function asFailure(error: unknown, turn: 'may retry' | 'last attempt' = 'may retry'): Error {
  if (error instanceof ApplicationFailure) return error;
  if (error instanceof Error && error.name === 'CancelledFailure') return error;
  if (!(error instanceof CkeError))
    return ApplicationFailure.create({
      message: `unforeseen: ${redact(String(error))}`,
      type: 'NotHealthy',
      nonRetryable: turn === 'last attempt',
    });
  const { code, message, remedy, ...rest } = error.complaint;
  return ApplicationFailure.create({
    message,
    type: code,
    nonRetryable: remedy === 'never' || turn === 'last attempt',
    details: [{ code, remedy, ...rest }],
  });
}

function redact(text: string): string {
  const [line = ''] = text.split('\n');
  return line
    .replace(/hv[sbr]\.[\w-]+/g, '<token>')
    .replace(/-----BEGIN.*/g, '<pem>')
    .slice(0, unforeseenLength);
}

import { CkeError } from '../errors.ts';
import type { Verdict } from './verdict.ts';

/**
 * Throws unless the verdict allows the action. Called right before each irreversible call.
 * @param action what is about to be done, e.g. `remove the etcd member of cp-2`
 */
export function requireAllowed(verdict: Verdict, action: string): void {
  if (verdict.kind === 'allowed') return;
  const why = verdict.kind === 'unknown' ? 'cannot tell whether it is safe' : 'it is not safe now';
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `${why} to ${action}: ${verdict.because}`,
    want: `the conditions of safety rule ${verdict.rule} (see docs/reference/rules.md#${verdict.rule.toLowerCase()})`,
    remedy: 'retry',
  });
}

/**
 * Result of checking a safety rule. `unknown` blocks the action just as `refused` does, and is reported as "cannot observe". `because`
 * explains the result to an operator, with the relevant numbers. `rule` is the rule's id in docs/reference/rules.md. `cure: 'time'` marks a refusal
 * that is expected to clear after a few seconds, without intervention. `nodes` are the other members that are at fault, if any.
 */
export type Verdict =
  | { kind: 'allowed' }
  | { kind: 'refused'; rule: string; because: string; nodes?: string[]; cure?: 'time' }
  | { kind: 'unknown'; rule: string; because: string; nodes?: string[] };

export const allowed: Verdict = { kind: 'allowed' };

export function refused(rule: string, because: string, nodes?: string[]): Verdict {
  return { kind: 'refused', rule, because, ...(nodes && { nodes }) };
}

export function refusedForNow(rule: string, because: string): Verdict {
  return { kind: 'refused', rule, because, cure: 'time' };
}

export function unknown(rule: string, because: string, nodes?: string[]): Verdict {
  return { kind: 'unknown', rule, because, ...(nodes && { nodes }) };
}

/** Allows the action only if all verdicts do. Otherwise returns the first refusal or, if there is none, the first `unknown` verdict. */
export function allOf(...verdicts: Verdict[]): Verdict {
  return verdicts.find(({ kind }) => kind === 'refused') ?? verdicts.find(({ kind }) => kind === 'unknown') ?? allowed;
}

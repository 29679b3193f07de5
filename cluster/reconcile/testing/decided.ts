import { decide } from '../decide.ts';
import type { Facts } from '../facts.ts';
import { summarizeSteps } from './situations.ts';

/** The planned steps, one line each. */
export const steps = (facts: Facts): string[] => summarizeSteps(decide(facts), facts);

/** The reasons of the plan's blockers and waits, one line each. */
export function planReasons(facts: Facts): string {
  const { blockers, waits } = decide(facts);
  return [...blockers, ...waits].map(({ because }) => because).join('\n');
}

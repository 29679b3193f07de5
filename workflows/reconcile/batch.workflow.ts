import { runUnits } from './round.ts';
import type { RoundResult, BatchInput } from './round.ts';

/** Runs one step on at most 50 nodes. A batch is a child workflow of the operation, so it has its own history and Web UI page. */
export async function batch({ step, mandate, lanes }: BatchInput): Promise<RoundResult> {
  return runUnits({ step, mandate, lanes });
}

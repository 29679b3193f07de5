import type { Mandate } from '../../cluster/reconcile/mandates.ts';
import type { Step } from '../../cluster/reconcile/step.ts';
import { runUnits, type RoundResult } from './round.ts';

export interface BatchInput {
  step: Step;
  mandate: Mandate;
  /** Maximum number of nodes on which the step runs at the same time. */
  lanes: number;
}

/** Runs one step on at most 50 nodes. A batch is a child workflow of the operation, so it has its own history and Web UI page. */
export async function batch({ step, mandate, lanes }: BatchInput): Promise<RoundResult> {
  return runUnits({ step, mandate, lanes });
}

import type { PlannedChange } from '../../cluster/apply/saved-plan.ts';
import type { ReconcileRequest } from '../contracts.ts';
import { refusal } from '../refusal.ts';

/**
 * Refuses a saved plan if another saved plan is already waiting. The first plan will change the cluster, which makes the second plan
 * stale.
 * @throws ApplicationFailure StoreConflict
 */
export function requireNoOtherPlan(
  { cluster, planned: waiting }: { cluster: string; planned?: PlannedChange },
  { planned }: ReconcileRequest,
): void {
  if (planned === undefined || waiting === undefined) return;
  throw refusal({
    code: 'StoreConflict',
    message: `${cluster}: nothing was changed: another saved plan waits for the running operation to end`,
    got: `the plan of ${waiting.madeAt} for revision ${waiting.revision}, applied by ${waiting.by}`,
    fix: 'wait until cke-client status shows that the operation has ended; then save and read a new plan, and run apply --plan',
    remedy: 'never',
  });
}

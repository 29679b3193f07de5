import { setTimeout as sleep } from 'node:timers/promises';
import { CkeError, type ErrorCode } from '../../cluster/errors.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import type { SavedPlan } from '../../cluster/apply/saved-plan.ts';
import { submitReconcileRequest } from '../reconcile/reconcile.ts';
import { askStatus } from '../reconcile/requests.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

const POLL_INTERVAL_MS = 300;
/** Milliseconds after which the command prints what it is waiting for. */
const EXPLAIN_AFTER_MS = 3000;

interface PlannedChange {
  saved: SavedPlan;
  by: string;
  because: string;
}

/**
 * Asks the next operation to carry out a saved plan. The operation plans again, and proceeds only if its steps match the saved steps.
 * Returns the ticket, a number with which the caller can wait for the operation.
 */
export function requestSavedPlan(session: Session, { saved, by, because }: PlannedChange): Promise<number> {
  const { cluster } = saved;
  return submitReconcileRequest(session, { cluster, request: { requestedBy: by, because, planned: { ...saved, by } } });
}

/**
 * Asks the next operation to accept the declaration of a saved plan. The operation plans again, and accepts the declaration only if its
 * steps match the saved steps. Waits until the declaration is accepted, and returns the operation's ticket.
 * @throws CkeError StalePlan if the steps differ; in that case nothing was changed
 */
export async function acceptPlannedDeclaration(session: Session, change: PlannedChange): Promise<number> {
  const { cluster, declaration, revision } = change.saved;
  const client = await session.temporal();
  const { declarations } = session.store();
  const ticket = await requestSavedPlan(session, change);
  const explainAt = Date.now() + EXPLAIN_AFTER_MS;
  for (let explained = false; ;) {
    const status = await askStatus(client, cluster);
    if ((await declarations.get(cluster, revision))?.text === declaration) {
      stderr.write(`${cluster}: the saved plan is still valid; revision ${revision} is accepted\n`);
      return ticket;
    }
    if (status?.lastReport && status.completedTicket >= ticket) throw refusalOf(cluster, status.lastReport);
    if (!explained && Date.now() > explainAt) {
      stderr.write(`${cluster}: waiting for the running operation to end, then the saved plan is checked again\n`);
      explained = true;
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

function refusalOf(cluster: string, { outcome, failed: [failure] }: OperationReport): CkeError {
  return new CkeError({
    code: (failure?.code as ErrorCode | undefined) ?? 'StalePlan',
    message:
      failure?.message ??
      `${cluster}: nothing was changed: the operation ended (${outcome}) before it checked the plan`,
    fix: 'save and read a new plan: cke-client plan FILE --out PLAN; then: cke-client apply --plan PLAN',
    remedy: 'never',
  });
}

import type { ApplicationFailure } from '@temporalio/common';
import type { WatchEvents } from '../../activities/contracts/operations.ts';
import { describeSubject, type PendingApproval } from '../../cluster/approvals/approval.ts';
import type { ClusterStatus, ApprovalAnswerInput } from '../contracts.ts';
import { generalActivities } from '../proxies.ts';
import { refusal } from '../refusal.ts';

/** The part of the cluster workflow's state that is read or changed when a user answers an approval request. */
type ApprovalState = Pick<ClusterStatus, 'cluster' | 'state' | 'lastReport'> & { woken?: WakeEvent };

/** An event or an approval answer that has woken the cluster's workflow. It is kept until the cluster has been observed again. */
export interface WakeEvent {
  /** Milliseconds since 1970. */
  at: number;
  because: string;
  /** The name of the person who answered, or the literal string `event`. */
  by: string;
  /** What `because` describes, if the watch has sent the event. */
  events?: WatchEvents;
}

/**
 * Validates an answer to a pending approval request (a "question"). A running operation may have asked questions that are not in
 * the last report yet. So while an operation runs, this function accepts an unknown fingerprint. That fingerprint is checked against the
 * recorded questions later, when the answer is stored.
 * @throws ApplicationFailure ApprovalRefused if the question is not in the last report, or has expired
 */
export function validateApprovalAnswer(
  { cluster, state, lastReport }: ApprovalState,
  { fingerprint, by }: ApprovalAnswerInput,
): void {
  if (by === '' || fingerprint === '') throw refused(cluster, 'an answer needs a fingerprint and the person’s name');
  const pending = lastReport?.pending ?? [];
  const question = pending.find((one) => one.fingerprint === fingerprint);
  if (question === undefined && state === 'reconciling') return;
  if (question === undefined) {
    const fingerprints = pending.length === 0 ? 'none' : pending.map((one) => one.fingerprint).join(', ');
    throw refused(cluster, `${fingerprint} matches no pending approval`, `pending approvals: ${fingerprints}`);
  }
  if (question.expiresAt !== undefined && Date.parse(question.expiresAt) <= Date.now())
    throw refused(
      cluster,
      `the question ${fingerprint} expired at ${question.expiresAt}; approval will be requested again`,
    );
}

/** Records the answer, and triggers an immediate reconciliation. Only the first answer to a question is accepted. */
export async function recordApprovalAnswer(
  state: ApprovalState,
  answer: 'approved' | 'rejected',
  { fingerprint, by, reason }: ApprovalAnswerInput,
): Promise<PendingApproval> {
  const { cluster } = state;
  const input = { cluster, fingerprint, answer, by, ...(reason !== undefined && { reason }) };
  const question = await generalActivities.answerApproval(input);
  if (state.lastReport?.pending)
    state.lastReport.pending = state.lastReport.pending.filter((one) => one.fingerprint !== fingerprint);
  state.woken = { at: Date.now(), because: `${by} ${answer} ${describeSubject(question)}`, by };
  return question;
}

function refused(cluster: string, because: string, got?: string): ApplicationFailure {
  return refusal({
    code: 'ApprovalRefused',
    message: `${cluster}: ${because}`,
    ...(got !== undefined && { got }),
    fix: 'run cke-client status to list the pending approvals',
    remedy: 'never',
  });
}

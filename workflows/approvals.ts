import type { ApplicationFailure } from '@temporalio/common';
import { describeSubject, type PendingApproval } from '../cluster/approval.ts';
import type { ClusterStatus, Judgement } from './contracts.ts';
import { lookingActivities } from './proxies.ts';
import { refusal } from './refusal.ts';

/** The part of the entity's state that an answer changes. */
type Questioned = Pick<ClusterStatus, 'cluster' | 'state' | 'lastReport'> & { woken?: Woken };

/** An event or an answer that has woken the entity, and that no observation covers yet. */
export interface Woken {
  /** Milliseconds since 1970. */
  at: number;
  because: string;
  /** A person's name, or `event`. */
  by: string;
}

/**
 * A running operation may have asked questions that are not in the last report. So while an operation runs, an unknown fingerprint passes
 * here, and is checked against the recorded questions when the answer is stored.
 * @throws ApplicationFailure ApprovalRefused unless the last report has this question, and it has not expired
 */
export function demandQuestion({ cluster, state, lastReport }: Questioned, { fingerprint, by }: Judgement): void {
  if (by === '' || fingerprint === '') throw refused(cluster, 'an answer needs a fingerprint and the person’s name');
  const pending = lastReport?.pending ?? [];
  const question = pending.find((one) => one.fingerprint === fingerprint);
  if (question === undefined && state === 'reconciling') return;
  if (question === undefined) {
    const others = pending.length === 0 ? 'nothing waits for one' : pending.map((one) => one.fingerprint).join(', ');
    throw refused(cluster, `${fingerprint} does not wait for an answer`, `what does: ${others}`);
  }
  if (question.expiresAt !== undefined && Date.parse(question.expiresAt) <= Date.now())
    throw refused(cluster, `the question ${fingerprint} expired at ${question.expiresAt}; it is asked again`);
}

/** Records the answer, and reconciles at once. The record accepts only the first answer. */
export async function answerQuestion(
  state: Questioned,
  answer: 'approved' | 'rejected',
  { fingerprint, by, reason }: Judgement,
): Promise<PendingApproval> {
  const { cluster } = state;
  const given = { cluster, fingerprint, answer, by, ...(reason !== undefined && { reason }) };
  const question = await lookingActivities.answerApproval(given);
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
    fix: 'cke-client status lists what waits',
    remedy: 'never',
  });
}

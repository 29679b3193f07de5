import {
  approvalRecordOf,
  asSpent,
  whyNotAnswerable,
  withAnswer,
  type AnswerInput,
} from '../../../activities/approvals/approval-store.ts';
import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import { describeSubject, type PendingApproval } from '../../../cluster/approvals/approval.ts';
import { newestDeclaration, logTrace, type World } from './world.ts';

/** The model's current time as a `Date`, for the real code. */
export const modelDate = ({ now }: World): Date => new Date(now * 1000);

/** Records approval requests, as activities/reconcile/operation.ts does after each decision. */
export function recordApprovalRequests(world: World, requests: PendingApproval[]): void {
  const { expire_after_hours: expireAfterHours } = newestDeclaration(world).approvals;
  for (const request of requests) {
    const found = world.approvals.find(({ fingerprint }) => fingerprint === request.fingerprint);
    const record = approvalRecordOf(request, found, { by: 'the model', expireAfterHours, now: modelDate(world) });
    if (record === found) continue;
    storeApproval(world, record);
    logTrace(world, `asked: ${describeSubject(request)}`);
  }
}

export function markApprovalsSpent(world: World, fingerprints: string[]): void {
  for (const record of world.approvals.filter(({ fingerprint }) => fingerprints.includes(fingerprint))) {
    const spent = asSpent(record, modelDate(world));
    if (spent !== undefined) storeApproval(world, spent);
  }
}

/** A person answers a request. If the request can't be answered, nothing changes. */
export function answer(world: World, record: ApprovalRecord, answerInput: Omit<AnswerInput, 'fingerprint'>): void {
  const input = { ...answerInput, fingerprint: record.fingerprint };
  if (whyNotAnswerable({ value: record }, input, modelDate(world)) !== undefined) return;
  logTrace(world, `${answerInput.answer}: ${describeSubject(record)}`);
  storeApproval(world, withAnswer(record, input, modelDate(world)));
}

/** Expires a request, whether or not it was answered. */
export function expire(world: World, record: ApprovalRecord): void {
  logTrace(world, `expired: ${describeSubject(record)}`);
  storeApproval(world, { ...record, expiresAt: modelDate(world).toISOString() });
}

/** The approvals that were granted and are still valid, computed without the code under test. */
export function validGrantedApprovals(world: World): ApprovalRecord[] {
  return world.approvals.filter((record) => record.answer?.answer === 'approved' && isApprovalLive(world, record));
}

export function isApprovalLive(world: World, { expiresAt, spentAt }: ApprovalRecord): boolean {
  return spentAt === undefined && Date.parse(expiresAt) / 1000 > world.now;
}

function storeApproval(world: World, record: ApprovalRecord): void {
  const others = world.approvals.filter(({ fingerprint }) => fingerprint !== record.fingerprint);
  world.approvals = [...others, record];
}

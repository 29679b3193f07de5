import { z } from 'zod';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import type { ApprovalReason, ApprovalPolicy } from '../../cluster/declaration/maintenance.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from '../store/connection.ts';
import { underEpoch } from '../store/epoch.ts';
import { clusterKeys } from '../store/keys.ts';
import { updateRecord } from '../store/transaction.ts';
import { readValue, readValues } from '../store/value.ts';

export interface ApprovalAnswer {
  answer: 'approved' | 'rejected';
  /** Who answered, e.g. `alice@bastion`. */
  by: string;
  /** RFC 3339. */
  at: string;
  reason?: string;
}

/** An approval request (a "question") and its answer. The record expires at `expiresAt`, even if the question was answered. */
export interface ApprovalRecord extends Omit<PendingApproval, 'requestedBy' | 'expiresAt'> {
  requestedBy: string;
  /** RFC 3339. */
  requestedAt: string;
  expiresAt: string;
  answer?: ApprovalAnswer;
  /** When the approved step was done, RFC 3339. From then on the approval can't be used again. */
  spentAt?: string;
}

/** A person's answer to a question. */
export interface AnswerInput {
  fingerprint: string;
  answer: 'approved' | 'rejected';
  by: string;
  reason?: string;
}

/** Stores approval requests ("questions") and their answers (D-17). */
export interface ApprovalRecords {
  /** All records, the oldest question first. */
  list(cluster: string): Promise<ApprovalRecord[]>;
  /**
   * Creates a record for each question that has no valid record yet. An expired or used record is replaced, so the question needs a new
   * answer.
   * @returns the records of all `questions`
   */
  request(cluster: string, questions: PendingApproval[], options: ApprovalRequestOptions): Promise<ApprovalRecord[]>;
  /** Records a person's answer. @throws CkeError ApprovalRefused, which explains why the answer is not accepted */
  answer(cluster: string, input: AnswerInput): Promise<ApprovalRecord>;
  /** Returns the recorded approval policy. Undefined if the cluster has never required approval by a second person. */
  policy(cluster: string): Promise<ApprovalPolicy | undefined>;
  /** Replaces the recorded policy. @throws CkeError Fenced when the epoch is not the current one */
  putPolicy(cluster: string, policy: ApprovalPolicy, guard: { epoch: number }): Promise<void>;
  /** Marks answers as used. @throws CkeError Fenced when the epoch is not the current one */
  spend(cluster: string, fingerprints: string[], guard: { epoch: number }): Promise<void>;
}

export interface ApprovalRequestOptions {
  by: string;
  expireAfterHours: number;
  /** Epoch of the operation that requests approval. Absent for workflows that have no epoch, such as a CA rotation. */
  epoch?: number;
}

const hour = 3_600_000;
/** How long an expired question is still listed, for the history. */
const retentionMilliseconds = 90 * 24 * hour;

const text = z.string();
const answerSchema = z.object({
  answer: z.enum(['approved', 'rejected']),
  by: text,
  at: z.iso.datetime(),
  reason: text.exactOptional(),
});
/** Schema fields of a question, shared by approval records and by the operation reports in the history. */
export const approvalRequestShape = {
  kind: text,
  target: text,
  from: text,
  to: text,
  revision: z.int(),
  fingerprint: text,
  risk: z.custom<ApprovalReason>((value) => typeof value === 'string'),
  because: text,
  nodes: z.array(text),
  askedBy: text.exactOptional(),
};
const recordSchema: z.ZodType<ApprovalRecord> = z.object({
  ...approvalRequestShape,
  requestedBy: text,
  requestedAt: z.iso.datetime(),
  expiresAt: z.iso.datetime(),
  answer: answerSchema.exactOptional(),
  spentAt: z.iso.datetime().exactOptional(),
});

const policySchema: z.ZodType<ApprovalPolicy> = z.object({
  required_for: z.array(z.custom<ApprovalReason>((value) => typeof value === 'string')),
  expire_after_hours: z.number(),
  by_another_person: z.boolean().exactOptional(),
});

export function storeApprovals(connection: StoreConnection, now: () => Date): ApprovalRecords {
  const questionOf = (cluster: string, fingerprint: string, epoch?: number) => ({
    key: clusterKeys(cluster).approval(fingerprint),
    schema: recordSchema,
    guard: epoch === undefined ? undefined : underEpoch(connection, cluster, epoch),
  });
  return {
    async list(cluster) {
      const found = await readValues(connection, clusterKeys(cluster).approvals, recordSchema);
      const cutoff = now().getTime() - retentionMilliseconds;
      const records = [...found.values()].map(({ value }) => value);
      return records
        .filter(({ expiresAt }) => Date.parse(expiresAt) > cutoff)
        .toSorted((a, b) => (a.requestedAt < b.requestedAt ? -1 : 1));
    },
    async request(cluster, questions, { by, expireAfterHours, epoch }) {
      const records: ApprovalRecord[] = [];
      for (const question of questions) {
        const { after } = await updateRecord(connection, questionOf(cluster, question.fingerprint, epoch), (stored) =>
          approvalRecordOf(question, stored, { by, expireAfterHours, now: now() }),
        );
        records.push(after);
      }
      return records;
    },
    async answer(cluster, input) {
      const { after } = await updateRecord(connection, questionOf(cluster, input.fingerprint), (stored) => {
        const refusalReason = whyNotAnswerable(stored && { value: stored }, input, now());
        if (stored === undefined || refusalReason !== undefined)
          throw refused(input, refusalReason ?? 'no approval was requested');
        return withAnswer(stored, input, now());
      });
      return after;
    },
    policy: async (cluster) => (await readValue(connection, clusterKeys(cluster).approvalPolicy, policySchema))?.value,
    async putPolicy(cluster, policy, { epoch }) {
      const guard = underEpoch(connection, cluster, epoch);
      await updateRecord(
        connection,
        { key: clusterKeys(cluster).approvalPolicy, schema: policySchema, guard },
        () => policy,
      );
    },
    async spend(cluster, fingerprints, { epoch }) {
      for (const fingerprint of fingerprints)
        await updateRecord(
          connection,
          questionOf(cluster, fingerprint, epoch),
          (stored) => stored && (asSpent(stored, now()) ?? stored),
        );
    },
  };
}

/** Whether a record is still valid, which means neither used nor expired. An answered question can still be valid. */
export function isApprovalValid({ expiresAt, spentAt }: ApprovalRecord, now: Date): boolean {
  return spentAt === undefined && Date.parse(expiresAt) > now.getTime();
}

/** Returns the existing record of a question if that record is still valid, and a new record otherwise. Has no side effects. */
export function approvalRecordOf(
  question: PendingApproval,
  found: ApprovalRecord | undefined,
  { by, expireAfterHours, now }: Omit<ApprovalRequestOptions, 'epoch'> & { now: Date },
): ApprovalRecord {
  if (found !== undefined && isApprovalValid(found, now)) return found;
  const expiresAt = new Date(now.getTime() + expireAfterHours * hour).toISOString();
  return { ...question, requestedBy: question.askedBy ?? by, requestedAt: now.toISOString(), expiresAt };
}

/** Returns a copy of the record with the answer added. Has no side effects. */
export function withAnswer(
  record: ApprovalRecord,
  { fingerprint: _fingerprint, ...given }: AnswerInput,
  now: Date,
): ApprovalRecord {
  return { ...record, answer: { ...given, at: now.toISOString() } };
}

/** Returns a copy of the record marked as used, or undefined if it is not approved or already used. Has no side effects. */
export function asSpent(record: ApprovalRecord, now: Date): ApprovalRecord | undefined {
  if (record.answer?.answer !== 'approved' || record.spentAt !== undefined) return undefined;
  return { ...record, spentAt: now.toISOString() };
}

/** Returns the reason why the question can't be answered, or undefined if it can be answered. Has no side effects. */
export function whyNotAnswerable(
  found: { value: ApprovalRecord } | undefined,
  { by }: AnswerInput,
  now: Date,
): string | undefined {
  if (found === undefined) return 'no approval was requested for a step with this fingerprint';
  const { answer, spentAt, expiresAt } = found.value;
  if (spentAt !== undefined) return `it was used at ${spentAt}: an approval can be used only once`;
  if (Date.parse(expiresAt) <= now.getTime()) return `it expired at ${expiresAt}`;
  if (answer === undefined) return undefined;
  return `${answer.by === by ? 'you have' : `${answer.by} has`} ${answer.answer} it already, at ${answer.at}`;
}

function refused({ fingerprint, answer }: AnswerInput, because: string): CkeError {
  return new CkeError({
    code: 'ApprovalRefused',
    message: `${fingerprint} can't be ${answer}: ${because}`,
    want: 'the fingerprint of a pending approval request',
    fix: 'cke-client status lists the pending requests',
    remedy: 'never',
  });
}

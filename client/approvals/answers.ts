import type { Client } from '@temporalio/client';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import { describeSubject } from '../../cluster/approvals/approval.ts';
import { CkeError } from '../../cluster/errors.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { askProgress, askStatus, sendApprovalAnswer } from '../reconcile/requests.ts';
import type { Session } from '../session/session.ts';

/** Minimum length of an abbreviated fingerprint, in hex digits. */
const minFingerprintDigits = 8;
const tooShort = `is too short: give at least ${minFingerprintDigits} digits, and enough to match only one pending approval`;

type AnswerOptions = ClusterOptions & OutputOptions & { reason?: string };

/**
 * Sends a person's approval or rejection to the cluster's long-running workflow, and prints the approval request that was answered.
 * `fingerprint` identifies the request. It is a fingerprint that `status` lists, or a prefix of that fingerprint.
 */
export const giveAnswer =
  (answer: 'approve' | 'reject') =>
  async (session: Session, fingerprint: string, options: AnswerOptions): Promise<void> => {
    const cluster = await chosenCluster(session, options);
    const client = await session.temporal();
    const pending = await pendingApprovals(client, cluster);
    const by = operatorName(session);
    const question = await sendApprovalAnswer(client, cluster, {
      answer,
      fingerprint: expandFingerprint(fingerprint, pending),
      by,
      ...(options.reason !== undefined && { reason: options.reason }),
    });
    print({ data: { cluster, answer, by, question }, format: options.output, asText: answerText });
  };

/** Returns the pending approvals of the last operation's report and of the running operation. */
async function pendingApprovals(client: Client, cluster: string): Promise<PendingApproval[]> {
  const status = await askStatus(client, cluster);
  const reported = status?.lastReport?.pending ?? [];
  if (status?.state !== 'reconciling') return reported;
  const fromOperation = (await askProgress(client, cluster).catch(() => undefined))?.pending ?? [];
  const known = new Set(reported.map(({ fingerprint }) => fingerprint));
  return [...reported, ...fromOperation.filter(({ fingerprint }) => !known.has(fingerprint))];
}

/**
 * Expands `prefix` to the full fingerprint of a pending approval. Pure.
 * @throws CkeError ApprovalRefused if the prefix is too short, or does not match exactly one pending approval
 */
export function expandFingerprint(prefix: string, pending: PendingApproval[]): string {
  const found = pending.filter(({ fingerprint }) => fingerprint.startsWith(prefix.toLowerCase()));
  const [only] = found;
  if (only !== undefined && found.length === 1 && prefix.length >= minFingerprintDigits) return only.fingerprint;
  throw new CkeError({
    code: 'ApprovalRefused',
    message: `${prefix} ${found.length === 0 ? 'matches no pending approval' : tooShort}`,
    got: pending.length === 0 ? 'no approval is pending' : pending.map(({ fingerprint }) => fingerprint).join(', '),
    fix: 'cke-client status lists the pending approvals, each with the command to answer it',
    remedy: 'never',
  });
}

interface AnsweredApproval {
  cluster: string;
  answer: 'approve' | 'reject';
  by: string;
  question: PendingApproval;
}

function answerText({ cluster, answer, by, question }: AnsweredApproval): string {
  const what = `${describeSubject(question)} (revision ${question.revision})`;
  return answer === 'approve'
    ? `${cluster}: ${by} approved ${what}.\nIt begins now. Next: cke-client status --watch --cluster ${cluster}`
    : `${cluster}: ${by} rejected ${what}.\n` +
        `It will not be carried out for this revision. Next: cke-client status --cluster ${cluster}`;
}

/** Formats a pending approval for `status`: its subject, reason, requester and expiry, and the commands to approve or reject it. */
export function pendingText(approval: PendingApproval, cluster?: string): string {
  const { fingerprint, risk, because, nodes, requestedBy, expiresAt } = approval;
  const clusterFlag = cluster === undefined ? '' : ` --cluster ${cluster}`;
  const requesterLine =
    requestedBy === undefined ? '' : `\n    asked  by ${requestedBy}, valid until ${expiresAt ?? 'it is done'}`;
  const nodesText =
    nodes.length === 0 ? '' : `; affects ${nodes.slice(0, 5).join(', ')}${nodes.length > 5 ? ', …' : ''}`;
  const what = `${describeSubject(approval)} (${risk}${nodesText})`;
  return `${what}: ${because}${requesterLine}\n    yes    cke-client approve ${fingerprint}${clusterFlag}\n    no     cke-client reject ${fingerprint} --reason "…"${clusterFlag}`;
}

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  describeSubject,
  keyChangeWithoutNodeKind,
  rotationKind,
  subjectText,
  type ApprovalFacts,
  type HashedSubject,
  type PendingApproval,
} from '../../cluster/approvals/approval.ts';
import { openRotations } from '../../cluster/certificates/trust.ts';
import { declarationPartsBehind } from '../../cluster/approvals/approval-scope.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { ApprovalPolicy } from '../../cluster/declaration/maintenance.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Plan } from '../../cluster/plan.ts';
import type { ApprovalActivities } from '../contracts/operations.ts';
import { declarationOf } from '../reconcile/declarations.ts';
import { isApprovalValid, type AnswerInput, type ApprovalRecord } from './approval-store.ts';
import type { StoredDeclaration } from '../store/declarations.ts';
import type { Store } from '../store/store.ts';

/** Length of a fingerprint in hexadecimal digits (80 bits). It is short because people may have to compare fingerprints by eye. */
const fingerprintLength = 20;

/** Hashes a text into a fingerprint that is short enough for people to read. */
export function shortHashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, fingerprintLength);
}

/** Converts the approval records that are still valid into the input of decide(). */
export function approvalFacts(
  records: ApprovalRecord[],
  revision: number,
  now: Date,
  policy?: ApprovalPolicy,
): ApprovalFacts {
  const open = new Map(records.filter((one) => isApprovalValid(one, now)).map((one) => [one.fingerprint, one]));
  const ofCampaigns = [...open.values()].filter(({ kind, answer }) => kind === rotationKind && answer === undefined);
  return {
    revision,
    ...(policy && { policy }),
    ...(ofCampaigns.length > 0 && { ofCampaigns: ofCampaigns.map(pendingApprovalOf) }),
    fingerprintOf: (subject) => formerFingerprint(open, subject) ?? shortHashOf(subjectText(subject)),
    stateOf: (fingerprint) => {
      const answer = open.get(fingerprint)?.answer;
      if (answer === undefined) return { state: 'open' };
      const { by, reason } = answer;
      if (answer.answer === 'approved') return { state: 'approved' };
      return { state: 'rejected', by, ...(reason !== undefined && { reason }) };
    },
  };
}

/**
 * Releases up to 0.2.0 hashed the sentence in `to` where `change` is hashed now. Their request for the same container, revision and reason keeps
 * its fingerprint, and with it its answer, until it expires.
 */
function formerFingerprint(valid: ReadonlyMap<string, ApprovalRecord>, subject: HashedSubject): string | undefined {
  if (subject.change === undefined) return undefined;
  const fingerprint = shortHashOf(subjectText({ ...subject, change: subject.to }));
  return valid.has(fingerprint) ? fingerprint : undefined;
}

/** Returns a recorded approval request without its answer, for use in plans and reports. */
export function pendingApprovalOf(record: ApprovalRecord): PendingApproval {
  const { requestedAt: _at, answer: _answer, spentAt: _spent, ...pending } = record;
  return pending;
}

/** Approvals of these kinds are kept when the cluster converges, because their campaign (such as a CA rotation) continues. */
const campaignApprovalKinds = [rotationKind, keyChangeWithoutNodeKind];

/** Returns the fingerprints of granted approvals that are no longer needed because the cluster has converged. */
export function obsoleteApprovals(records: ApprovalRecord[], { phase, pending = [] }: Plan, now: Date): string[] {
  if (phase !== 'converged' || pending.length > 0) return [];
  return records
    .filter(
      (one) =>
        isApprovalValid(one, now) && one.answer?.answer === 'approved' && !campaignApprovalKinds.includes(one.kind),
    )
    .map(({ fingerprint }) => fingerprint);
}

/** Creates the activities that request approvals and record people's answers. */
export function approvalActivities({ store }: { store: AnswerStore }): ApprovalActivities {
  return {
    answerApproval: async ({ cluster, ...answer }) => {
      if (answer.answer === 'approved') await requireOtherApprover(store, cluster, answer);
      return pendingApprovalOf(await store.approvals.answer(cluster, answer));
    },

    missingForRotation: async ({ cluster, of, to, by }) => {
      const latest = await store.declarations.get(cluster, 'latest');
      if (openRotations(latest?.trust).some((one) => one.of === of)) return undefined;
      // Until the first operation has stored an approval policy, the declaration's policy applies.
      const policy =
        (await store.approvals.policy(cluster)) ?? declarationOf(cluster, latest ?? { text: '' }).approvals;
      if (!policy.by_another_person || !policy.required_for.includes('certificate-authority-rotation'))
        return undefined;
      const subject = { kind: rotationKind, target: of, from: 'the one in use', to, revision: 0 };
      const fingerprint = shortHashOf(subjectText(subject));
      const because = `${by} wants to rotate it`;
      const risk = 'certificate-authority-rotation';
      const request: PendingApproval = { ...subject, fingerprint, risk, because, nodes: [], askedBy: by };
      const requestOptions = { by, expireAfterHours: policy.expire_after_hours };
      const [record] = await store.approvals.request(cluster, [request], requestOptions);
      const answer = record?.answer;
      if (answer?.answer === 'approved') return undefined;
      if (answer?.answer === 'rejected') throw rotationRejectedError(of, answer);
      return `the approval of another person: cke-client approve ${fingerprint} --cluster ${cluster}`;
    },
  };
}

type AnswerStore = Pick<Store, 'approvals' | 'declarations' | 'inventory'>;

/** @throws CkeError ApprovalRefused when the policy in force forbids people to approve a change that they requested */
async function requireOtherApprover(
  store: AnswerStore,
  cluster: string,
  { fingerprint, by }: AnswerInput,
): Promise<void> {
  if ((await store.approvals.policy(cluster))?.by_another_person !== true) return;
  const request = (await store.approvals.list(cluster)).find((one) => one.fingerprint === fingerprint);
  if (request === undefined) return;
  const requesters = await requestersOf(store, cluster, request);
  if (requesters.length === 0) throw unknownRequesterError(request);
  if (!requesters.includes(by)) return;
  throw new CkeError({
    code: 'ApprovalRefused',
    message: `${by} can’t approve this change: ${by} asked for it`,
    got: describeSubject(request),
    want: 'the approval of another person (approvals.by_another_person)',
    fix: `have somebody else run, with a login of their own: cke-client approve ${fingerprint} --cluster ${cluster}`,
    remedy: 'never',
  });
}

/**
 * Returns the people who requested the change that awaits approval. A requester either ran the cke-client command that asked for the
 * change, or was the last to edit the affected part of the declaration. Edits of other parts don't count. The list is empty if no requester
 * is on record.
 */
async function requestersOf(store: AnswerStore, cluster: string, request: ApprovalRecord): Promise<string[]> {
  if (request.askedBy !== undefined) return [request.askedBy];
  const latest = await store.declarations.get(cluster, request.revision);
  if (latest === undefined) return [];
  const requesters: string[] = [];
  let parsedLatest: Declaration | undefined;
  let parts = declarationPartsBehind(request);
  let authors = await authorsOf(store, cluster, latest);
  for (let revision = latest.revision - 1; parts.length > 0; revision -= 1) {
    const before = await store.declarations.get(cluster, revision);
    if (before === undefined) return [...requesters, ...authors];
    const earlierAuthors = await authorsOf(store, cluster, before);
    // Consecutive revisions by the same authors need no comparison. This saves parsing, which takes seconds for a thousand nodes.
    if (isDeepStrictEqual(earlierAuthors, authors)) continue;
    const current = (parsedLatest ??= declarationOf(cluster, latest));
    const earlier = declarationOf(cluster, before);
    const unchanged = parts.filter((part) => isDeepStrictEqual(part(current), part(earlier)));
    if (unchanged.length < parts.length) requesters.push(...authors);
    [parts, authors] = [unchanged, earlierAuthors];
  }
  return requesters;
}

/**
 * Returns the people who applied a revision. If the revision was generated from an inventory, the list includes the person who set the
 * template and the person who approved the node removals.
 */
async function authorsOf(
  { inventory }: AnswerStore,
  cluster: string,
  { by, appliedBy = by, templateBy }: StoredDeclaration,
): Promise<string[]> {
  const generated = /^inventory(?:, approved by (?<approver>.+))?$/u.exec(appliedBy);
  if (generated === null) return [appliedBy];
  const setBy = templateBy ?? (await inventory.template(cluster))?.by;
  return [appliedBy, setBy, generated.groups?.['approver']].filter((name) => name !== undefined);
}

function unknownRequesterError(request: ApprovalRecord): CkeError {
  return new CkeError({
    code: 'ApprovalRefused',
    message: 'nobody can approve this change: there is no record of who requested it',
    got: describeSubject(request),
    want: 'the approval of another person (approvals.by_another_person)',
    fix: 'request the change again with cke-client. For a change of the declaration: edit any comment in cluster.yaml and apply the file. For the deletion of a resource: set the resource, then delete it again',
    remedy: 'never',
  });
}

function rotationRejectedError(of: string, { by, reason }: { by: string; reason?: string }): CkeError {
  return new CkeError({
    code: 'RotationRefused',
    message: `${of} is not rotated: ${by} rejected it${reason === undefined ? '' : `: ${reason}`}`,
    fix: `to ask again: cke-client certificates rotate-ca ${of}`,
    remedy: 'never',
  });
}

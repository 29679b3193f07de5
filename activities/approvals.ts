import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  describeSubject,
  exclusionKind,
  rotationKind,
  subjectText,
  type ApprovalFacts,
  type PendingApproval,
} from '../cluster/approval.ts';
import { openRotations } from '../cluster/certificates/trust.ts';
import { partsAskedAbout } from '../cluster/decide/asked-parts.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { ApprovalPolicy } from '../cluster/declaration/maintenance.ts';
import { CkeError } from '../cluster/errors.ts';
import type { Plan } from '../cluster/plan.ts';
import type { ApprovalActivities } from './contracts/operations.ts';
import { declarationOf } from './declarations.ts';
import { isOpen, type AnswerInput, type ApprovalRecord } from './store/approvals.ts';
import type { StoredDeclaration } from './store/declarations.ts';
import type { Store } from './store/store.ts';

/** Length of a fingerprint in hexadecimal digits (80 bits). People may have to compare fingerprints. */
const fingerprintLength = 20;

/** A short hash of a text, for people. */
export function shortHashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, fingerprintLength);
}

/** The recorded answers that are valid now, as decide() takes them. */
export function approvalFacts(
  records: ApprovalRecord[],
  revision: number,
  now: Date,
  policy?: ApprovalPolicy,
): ApprovalFacts {
  const open = new Map(records.filter((one) => isOpen(one, now)).map((one) => [one.fingerprint, one]));
  const ofCampaigns = [...open.values()].filter(({ kind, answer }) => kind === rotationKind && answer === undefined);
  return {
    revision,
    ...(policy && { policy }),
    ...(ofCampaigns.length > 0 && { ofCampaigns: ofCampaigns.map(pendingOf) }),
    fingerprintOf: (subject) => shortHashOf(subjectText(subject)),
    stateOf: (fingerprint) => {
      const answer = open.get(fingerprint)?.answer;
      if (answer === undefined) return { state: 'open' };
      const { by, reason } = answer;
      if (answer.answer === 'approved') return { state: 'approved' };
      return { state: 'rejected', by, ...(reason !== undefined && { reason }) };
    },
  };
}

/** A recorded question without its answer, for plans and reports. */
export function pendingOf(record: ApprovalRecord): PendingApproval {
  const { requestedAt: _at, answer: _answer, spentAt: _spent, ...pending } = record;
  return pending;
}

/** Campaigns go on after the cluster has converged, so approvals that they wait for are kept. */
const kindsOfCampaigns = [rotationKind, exclusionKind];

/** Approvals that are not needed any more once the cluster has converged. */
export function obsoleteApprovals(records: ApprovalRecord[], { phase, pending = [] }: Plan, now: Date): string[] {
  if (phase !== 'converged' || pending.length > 0) return [];
  return records
    .filter((one) => isOpen(one, now) && one.answer?.answer === 'approved' && !kindsOfCampaigns.includes(one.kind))
    .map(({ fingerprint }) => fingerprint);
}

/** Records people's answers to questions. */
export function approvalActivities({ store }: { store: AnswerStore }): ApprovalActivities {
  return {
    answerApproval: async ({ cluster, ...answer }) => {
      if (answer.answer === 'approved') await demandAnother(store, cluster, answer);
      return pendingOf(await store.approvals.answer(cluster, answer));
    },

    missingForRotation: async ({ cluster, of, to, by }) => {
      const latest = await store.declarations.get(cluster, 'latest');
      if (openRotations(latest?.trust).some((one) => one.of === of)) return undefined;
      // The declared policy applies until the first operation has recorded one.
      const policy =
        (await store.approvals.policy(cluster)) ?? declarationOf(cluster, latest ?? { text: '' }).approvals;
      if (!policy.by_another_person || !policy.required_for.includes('certificate-authority-rotation'))
        return undefined;
      const subject = { kind: rotationKind, target: of, from: 'the one in use', to, revision: 0 };
      const fingerprint = shortHashOf(subjectText(subject));
      const because = `${by} wants to rotate it`;
      const risk = 'certificate-authority-rotation';
      const question: PendingApproval = { ...subject, fingerprint, risk, because, nodes: [], askedBy: by };
      const asked = { by, expireAfterHours: policy.expire_after_hours };
      const [record] = await store.approvals.request(cluster, [question], asked);
      const answer = record?.answer;
      if (answer?.answer === 'approved') return undefined;
      if (answer?.answer === 'rejected') throw rotationRejected(of, answer);
      return `the approval of another person: cke-client approve ${fingerprint} --cluster ${cluster}`;
    },
  };
}

type AnswerStore = Pick<Store, 'approvals' | 'declarations' | 'inventory'>;

/** @throws CkeError ApprovalRefused when the policy in force forbids people to approve a change that they requested */
async function demandAnother(store: AnswerStore, cluster: string, { fingerprint, by }: AnswerInput): Promise<void> {
  if ((await store.approvals.policy(cluster))?.by_another_person !== true) return;
  const question = (await store.approvals.list(cluster)).find((one) => one.fingerprint === fingerprint);
  if (question === undefined) return;
  const askers = await askersOf(store, cluster, question);
  if (askers.length === 0) throw unknownAsker(question);
  if (!askers.includes(by)) return;
  throw new CkeError({
    code: 'ApprovalRefused',
    message: `${by} can’t approve this change: ${by} asked for it`,
    got: describeSubject(question),
    want: 'the approval of another person (approvals.by_another_person)',
    fix: `have somebody else run, with a login of their own: cke-client approve ${fingerprint} --cluster ${cluster}`,
    remedy: 'never',
  });
}

/**
 * The people who requested the change that awaits approval: they ran the command, or last edited that part of the declaration. Edits of
 * other parts don't count. The list is empty when nobody is on record.
 */
async function askersOf(store: AnswerStore, cluster: string, question: ApprovalRecord): Promise<string[]> {
  if (question.askedBy !== undefined) return [question.askedBy];
  const latest = await store.declarations.get(cluster, question.revision);
  if (latest === undefined) return [];
  const askers: string[] = [];
  let opened: Declaration | undefined;
  let parts = partsAskedAbout(question);
  let authors = await authorsOf(store, cluster, latest);
  for (let revision = latest.revision - 1; parts.length > 0; revision -= 1) {
    const before = await store.declarations.get(cluster, revision);
    if (before === undefined) return [...askers, ...authors];
    const others = await authorsOf(store, cluster, before);
    // Skips revisions by the same people: opening a declaration of a thousand nodes takes seconds.
    if (isDeepStrictEqual(others, authors)) continue;
    const is = (opened ??= declarationOf(cluster, latest));
    const was = declarationOf(cluster, before);
    const unchanged = parts.filter((part) => isDeepStrictEqual(part(is), part(was)));
    if (unchanged.length < parts.length) askers.push(...authors);
    [parts, authors] = [unchanged, others];
  }
  return askers;
}

/** The people who applied a revision. If an inventory generated it, they include whoever set the template or approved the removals. */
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

function unknownAsker(question: ApprovalRecord): CkeError {
  return new CkeError({
    code: 'ApprovalRefused',
    message: 'nobody can approve this change: there is no record of who requested it',
    got: describeSubject(question),
    want: 'the approval of another person (approvals.by_another_person)',
    fix: 'ask for it again with cke-client: apply the declaration with a changed comment, or set the resource and delete it again',
    remedy: 'never',
  });
}

function rotationRejected(of: string, { by, reason }: { by: string; reason?: string }): CkeError {
  return new CkeError({
    code: 'RotationRefused',
    message: `${of} is not rotated: ${by} rejected it${reason === undefined ? '' : `: ${reason}`}`,
    fix: `to ask again: cke-client certificates rotate-ca ${of}`,
    remedy: 'never',
  });
}

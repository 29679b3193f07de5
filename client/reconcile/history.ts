import type { ApprovalRecord } from '../../activities/approvals/approval-store.ts';
import type { IssuedRecord } from '../../activities/certificates/issued-store.ts';
import type { LoginKeyRecord } from '../../activities/access/login-key-store.ts';
import type { HistoryEntry } from '../../activities/store/history.ts';
import { describeSubject } from '../../cluster/approvals/approval.ts';
import { chosenClusterEvenIfDestroyed } from '../session/cluster-name.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ago, count, print, table } from '../terminal/output.ts';
import { paintFor, plain, type Paint } from '../terminal/paint.ts';
import { section } from './report.ts';
import type { Session } from '../session/session.ts';

type HistoryOptions = ClusterOptions & OutputOptions & { limit: number; steps?: true };

/** `cke-client history`: shows what was done, when, why and by whom. Reads the management etcd only. */
export async function showHistory(session: Session, options: HistoryOptions): Promise<void> {
  const { cluster } = await chosenClusterEvenIfDestroyed(session, options);
  const { history, approvals, issued, loginKeys } = session.store();
  const [latest, approvalRecords, issuedRecords, keys] = await Promise.all([
    // Read one more operation than is shown. All older approvals, certificates and key rotations get attached to that hidden operation,
    // instead of to the first operation that is shown.
    history.list(cluster, options.limit + 1),
    approvals.list(cluster),
    issued.list(cluster, maxIssuedCertificates),
    loginKeys.list(cluster),
  ]);
  const asText = (entries: HistoryEntryWithEvents[]) =>
    historyText(entries, { paint: paintFor(), now: Date.now(), detail: options.steps ? 'steps' : 'summary' });
  const answered = withAnswers(latest.toReversed(), approvalRecords);
  const withEvents = withLoginKeys(withIssuedCertificates(answered, issuedRecords.toReversed()), keys);
  print({ data: withEvents.slice(-options.limit), format: options.output, asText });
}

/** An operation, with what people did since the previous operation ended. */
export interface HistoryEntryWithEvents extends HistoryEntry {
  /** Approvals and rejections that people gave since the previous operation ended. */
  answers?: ApprovalRecord[];
  /** Certificates that were issued to people since the previous operation ended. */
  access?: IssuedRecord[];
  /** Rotations of the nodes' SSH key since the previous operation ended. */
  loginKeys?: LoginKeyRecord[];
}

/** Maximum number of issued certificates in the output. */
const maxIssuedCertificates = 1_000;

/** Attaches each approval or rejection to the first operation that ended after it, or else to the last operation. Pure. */
export function withAnswers(entries: HistoryEntryWithEvents[], approvals: ApprovalRecord[]): HistoryEntryWithEvents[] {
  const answered = approvals.flatMap((event) => (event.answer === undefined ? [] : [{ at: event.answer.at, event }]));
  return attachEvents(entries, 'answers', answered);
}

/** Attaches each person's certificate to the first operation that ended after it was issued, or else to the last operation. Pure. */
export function withIssuedCertificates(
  entries: HistoryEntryWithEvents[],
  issued: IssuedRecord[],
): HistoryEntryWithEvents[] {
  return attachEvents(entries, 'access', issued.map(toTimedEvent));
}

/** Attaches each SSH key rotation to the first operation that ended after it, or else to the last operation. Pure. */
export function withLoginKeys(entries: HistoryEntryWithEvents[], keys: LoginKeyRecord[]): HistoryEntryWithEvents[] {
  return attachEvents(entries, 'loginKeys', keys.map(toTimedEvent));
}

const toTimedEvent = <T extends { at: string }>(event: T) => ({ at: event.at, event });

/**
 * Attaches each event to the first operation that ended at or after the event. Events after the last operation are attached to the last
 * operation.
 */
function attachEvents(
  entries: HistoryEntryWithEvents[],
  field: 'answers' | 'access' | 'loginKeys',
  records: { at: string; event: unknown }[],
): HistoryEntryWithEvents[] {
  return entries.map((entry, index) => {
    // '9' sorts after every RFC 3339 timestamp.
    const [after, until] = [entries[index - 1]?.at ?? '', entries[index + 1] === undefined ? '9' : entry.at];
    const events = records.filter(({ at }) => at > after && at <= until).map(({ event }) => event);
    return events.length === 0 ? entry : { ...entry, [field]: events };
  });
}

interface HistoryTextOptions {
  paint?: Paint;
  now: number;
  detail: 'summary' | 'steps';
}

/** Formats the operations as a table. With `detail: 'steps'`, lists each operation with its steps instead. */
export function historyText(
  entries: HistoryEntryWithEvents[],
  { paint = plain, now, detail }: HistoryTextOptions,
): string {
  if (entries.length === 0) return 'Nothing was done yet.\nNext: cke-client reconcile --wait';
  if (detail === 'steps') return stepsText(entries, { paint, now });
  const columns = ['ended', 'outcome', 'rev', 'by', 'reason', 'done'];
  const rows = entries.map((entry) => [
    ago(entry.at, now),
    outcomeText(entry, paint),
    String(entry.report.revision),
    entry.requestedBy,
    entry.because,
    doneText(entry),
  ]);
  const answers = entries.flatMap((entry) => (entry.answers ?? []).map(answerText));
  const access = entries.flatMap((entry) => (entry.access ?? []).map(accessText));
  const loginKeys = entries.flatMap((entry) => (entry.loginKeys ?? []).map(loginKeyText));
  return [
    table({ columns, rows }),
    section('Answers', answers),
    section('Access given', access),
    section('SSH key', loginKeys),
    'Next: cke-client history --limit 1 --steps',
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/**
 * Lists each operation with its steps. The last entry also holds the events that happened after its operation had ended. These events get
 * their own section, because they belong to an operation that is still running or has not begun.
 */
function stepsText(entries: HistoryEntryWithEvents[], context: { paint: Paint; now: number }): string {
  const later = entries.flatMap((entry) => eventLines(entry).filter(({ at }) => at > entry.at));
  const laterTexts = later.map(({ text }) => text);
  return [...entries.map((entry) => entryText(entry, context)), section('Since the last operation ended', laterTexts)]
    .filter((part) => part !== '')
    .join('\n\n');
}

function eventLines(entry: HistoryEntryWithEvents): { at: string; text: string }[] {
  const { answers = [], access = [], loginKeys = [] } = entry;
  return [
    ...answers.map((one) => ({ at: one.answer?.at ?? one.requestedAt, text: answerText(one) })),
    ...access.map((one) => ({ at: one.at, text: accessText(one) })),
    ...loginKeys.map((one) => ({ at: one.at, text: loginKeyText(one) })),
  ];
}

function entryText(entry: HistoryEntryWithEvents, { paint, now }: { paint: Paint; now: number }): string {
  const { report } = entry;
  return [
    `${entry.at}  ${outcomeText(entry, paint)}, ${ago(entry.at, now)}`,
    `  because ${entry.because} (${entry.requestedBy})`,
    ...eventLines(entry).flatMap(({ at, text }) => (at <= entry.at ? [`  ${text}`] : [])),
    ...report.done.map((step) => `  ${paint.green('✓')} ${step}`),
    ...report.failed.map(({ step, message, code }) => `  ${paint.red('✗')} ${step}: ${message} (${code})`),
    ...report.blockers.map(({ because }) => `  ${paint.yellow('!')} ${because}`),
    ...report.waits.map(({ on, because }) => `  … ${on}: ${because}`),
  ].join('\n');
}

function answerText({ answer, spentAt, ...approval }: ApprovalRecord): string {
  if (answer === undefined) return describeSubject(approval);
  const reason = answer.reason === undefined ? '' : `: ${answer.reason}`;
  const used = spentAt === undefined ? '' : ` (used ${spentAt})`;
  return `${answer.at}  ${answer.by} ${answer.answer} ${describeSubject(approval)}${reason}${used}`;
}

function accessText({ at, by, user, groups, opens, notAfter, serial }: IssuedRecord): string {
  const credential =
    opens === 'etcd' ? `a certificate for the etcd user ${user}` : `a kubeconfig for ${user} (${groups.join(', ')})`;
  return `${at}  ${by} obtained ${credential}, valid until ${notAfter}, serial ${serial}`;
}

function loginKeyText({ at, by, change, fingerprint }: LoginKeyRecord): string {
  const textByChange = {
    used: `switched node logins to the new SSH key ${fingerprint}`,
    alone: `removed the old SSH key from the nodes; the new key is ${fingerprint}`,
  };
  return `${at}  ${by} ${textByChange[change]}`;
}

function outcomeText({ report: { outcome } }: HistoryEntry, paint: Paint): string {
  if (outcome === 'converged') return paint.green(outcome);
  return outcome === 'failed' || outcome === 'cancelled' || outcome === 'destroyed'
    ? paint.red(outcome)
    : paint.yellow(outcome);
}

function doneText({ report: { done, failed } }: HistoryEntry): string {
  const [first] = done;
  if (first === undefined) return failed.length === 0 ? 'nothing' : `${count(failed.length, 'step')} failed`;
  return done.length === 1 ? first : `${count(done.length, 'step')}: ${first}, …`;
}

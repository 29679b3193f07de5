import { describeSubject, type PendingApproval } from '../cluster/approvals/approval.ts';
import { joinMarkdown, inMarkdown, type Markdown } from '../cluster/foreign-text.ts';
import type { Blocker, OperationReport, Wait } from '../cluster/plan.ts';
import type { ClusterStatus, OperationProgress, RotationProgress } from './contracts.ts';

const maxListedItems = 12;

/** Returns Markdown for an operation's page in the Temporal Web UI: the running steps, the finished steps and the blockers. */
export function describeProgress(
  cluster: string,
  { round, phase, running, done, blockers, waits, pending = [] }: OperationProgress,
): Markdown {
  const parts = [
    inMarkdown`**${cluster}** · round ${round} · ${phase}`,
    section(
      'Now',
      running.map(({ step, done: finished, of }) => `${step} (${finished} of ${of})`),
    ),
    section('Blockers', blockers.map(describeBlocker)),
    section('Needs approval', pending.map(describePending)),
    section('Waiting for', waits.map(describeWait)),
    section('Done', done.slice(-maxListedItems)),
  ];
  return joinMarkdown(parts, '\n\n');
}

/** Returns Markdown for the Web UI page of the cluster's main workflow: the state of the cluster in a few lines. */
export function describeCluster(status: ClusterStatus): Markdown {
  const { cluster, state, because, lastReport, lastFinishedAt, intervalSeconds } = status;
  const headline =
    state === 'reconciling'
      ? inMarkdown`**${cluster}** is being reconciled: ${because}.`
      : inMarkdown`**${cluster}** is idle.`;
  const last = lastReport ? describeLastOperation(lastReport, lastFinishedAt) : inMarkdown`Nothing was done yet.`;
  const next = inMarkdown`The cluster is checked every ${intervalSeconds} s, and immediately when a container dies or a record changes.`;
  const parts = [
    joinMarkdown([headline, last, next], ' '),
    section('Blockers', (lastReport?.blockers ?? []).map(describeBlocker)),
    section('Needs approval', (lastReport?.pending ?? []).map(describePending)),
    section('Waiting for', (lastReport?.waits ?? []).map(describeWait)),
    section(
      'Failed',
      (lastReport?.failed ?? []).map(({ step, message }) => `${step}: ${message}`),
    ),
    section('Done', (lastReport?.done ?? []).slice(-maxListedItems)),
  ];
  return joinMarkdown(parts, '\n\n');
}

/** Returns Markdown for the Web UI page of a rotation: the current stage, and the conditions that the rotation is waiting for. */
export function describeRotation(
  { cluster, of }: { cluster: string; of: string },
  { stage, from, to, direction, missing, more }: RotationProgress,
): Markdown {
  const issuers = from === undefined ? '' : ` · from ${from} to ${to}${direction === 'back' ? ' (rolled back)' : ''}`;
  const rest = more > 0 ? [`… and ${more} more`] : [];
  const headline = inMarkdown`**${cluster}** · ${of} · **${stage}**${issuers}`;
  return joinMarkdown([headline, section('Waiting for', [...missing, ...rest])], '\n\n');
}

/** The outcome comes first, since the Web UI shows only about three lines without scrolling. */
function describeLastOperation({ outcome, done, revision }: OperationReport, finishedAt = ''): Markdown {
  const steps = done.length === 0 ? 'nothing to do' : done.length === 1 ? '1 step' : `${done.length} steps`;
  const at = finishedAt.slice(0, 19).replace('T', ' ');
  return inMarkdown`Last operation (${at} UTC): **${outcome}**, ${steps}, declaration revision ${revision}.`;
}

const describeBlocker = ({ because, fix }: Blocker): string => (fix === undefined ? because : `${because} — ${fix}`);

const describeWait = ({ on, because }: Wait): string => `${on}: ${because}`;

const describePending = (one: PendingApproval): string =>
  `${describeSubject(one)} (${one.risk}): ${one.because} — cke-client approve ${one.fingerprint}`;

function section(title: string, lines: string[]): Markdown {
  if (lines.length === 0) return inMarkdown``;
  const more = lines.length > maxListedItems ? [`… and ${lines.length - maxListedItems} more`] : [];
  const items = [...lines.slice(0, maxListedItems), ...more].map((line) => inMarkdown`- ${line}`);
  return joinMarkdown([inMarkdown`${title}:`, joinMarkdown(items, '\n')], '\n\n');
}

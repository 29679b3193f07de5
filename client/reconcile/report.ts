import type { Blocker, OperationReport, Wait } from '../../cluster/plan.ts';
import type { SupportWarning } from '../../cluster/upgrades/support.ts';
import { pendingText } from '../approvals/answers.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { count } from '../terminal/output.ts';
import { plain, type Paint } from '../terminal/paint.ts';

const MAX_STEPS_SHOWN = 20;

/** Formats the result of an operation: the finished steps, the failures, and the blockers with their fixes. */
export function reportText(report: OperationReport, paint: Paint = plain): string {
  return [
    headline(report, paint),
    section('Done', truncateSteps(report.done)),
    section('Failed', report.failed.map(failedText)),
    section('Blockers', report.blockers.map(blockerText)),
    section(
      'Needs approval',
      (report.pending ?? []).map((one) => pendingText(one)),
    ),
    section('Waiting for', report.waits.map(waitText)),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

/** Summarises the outcome in one line. */
export function headline(
  { outcome, done, failed, blockers, waits, revision, pending = [], nextStep }: OperationReport,
  paint: Paint,
): string {
  const noStepsText = outcome === 'converged' ? 'nothing had to be done' : 'no step was done';
  const steps = done.length === 0 ? noStepsText : `${count(done.length, 'step')} done`;
  const revisionText = `revision ${revision}`;
  switch (outcome) {
    case 'converged':
      return `${paint.green('converged')}: ${steps}; the cluster is as declared (${revisionText})`;
    case 'waiting':
      return `${paint.yellow('waiting')}: ${steps}, ${waitCountsText(waits.length, pending.length)} (${revisionText})`;
    case 'blocked':
      return `${paint.yellow('blocked')}: ${steps}, ${count(blockers.length, 'blocker')} (${revisionText})`;
    case 'failed':
      return `${paint.red('failed')}: ${steps}, ${count(failed.length, 'step')} failed (${revisionText})`;
    case 'paused': {
      const next = nextStep === undefined ? '' : `; next: ${nextStep}`;
      return `${paint.yellow('paused')}: ${steps}; nothing will change until you run: cke-client resume${next}`;
    }
    case 'destroyed':
      return `${paint.red('destroyed')}: ${steps}${failed.length === 0 ? '' : `, ${count(failed.length, 'node')} not clean`} (${revisionText})`;
    case 'cancelled':
      return `${paint.red('cancelled')}: ${steps}; a person cancelled the operation in Temporal (${revisionText})`;
  }
  return outcome satisfies never;
}

function waitCountsText(waits: number, pending: number): string {
  const approvals = pending === 0 ? [] : [`${count(pending, 'step')} for a person to approve`];
  return [...(waits === 0 ? [] : [`${count(waits, 'thing')} to wait for`]), ...approvals].join(', ');
}

/** Formats a blocker's reason and code, with the fix on a separate line. */
export function blockerText({ because, fix, code }: Blocker): string {
  return `${because} (${code})${fix === undefined ? '' : `\n    fix  ${fix}`}`;
}

/** Formats an end-of-support warning, with the fix on a separate line. */
export function supportText({ because, fix }: SupportWarning, paint: Paint): string {
  return `${paint.yellow(because)}${fix === undefined ? '' : `\n    fix  ${fix}`}`;
}

export function failedText({ step, message, code }: OperationReport['failed'][number]): string {
  return `${step}\n    ${message} (${code})`;
}

export function waitText({ on, because }: Wait): string {
  return `${on}: ${because}`;
}

/** Returns 0 if the cluster matches its declaration. Otherwise returns 3, which means that the cluster needs an operator's attention. */
export function exitCodeOf({ outcome }: Pick<OperationReport, 'outcome'>): ExitCode {
  return outcome === 'converged' ? exitCodes.ok : exitCodes.attention;
}

/** Formats a section with a title. Continuation lines are indented further, so that an untrusted message can't imitate our own output. */
export function section(title: string, lines: string[]): string {
  const indented = lines.map((line) => `  ${line.replaceAll(/\n(?! {4})/gu, '\n    ')}`);
  return lines.length === 0 ? '' : `${title}:\n${indented.join('\n')}`;
}

function truncateSteps(lines: string[]): string[] {
  if (lines.length <= MAX_STEPS_SHOWN) return lines;
  return [
    ...lines.slice(0, MAX_STEPS_SHOWN),
    `… and ${lines.length - MAX_STEPS_SHOWN} more (cke-client history --output json)`,
  ];
}

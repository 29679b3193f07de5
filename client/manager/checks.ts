import type { SupportWarning } from '../../cluster/upgrades/support.ts';
import { describeComplaint, type Complaint } from '../../cluster/errors.ts';
import { complaintOf } from '../cli/failure.ts';
import type { Paint } from '../terminal/paint.ts';

export type CheckResult =
  /** A `warning` means that the check passes today, but the operator has to act before a deadline. */
  | { check: string; state: 'ok'; detail: string; warning?: SupportWarning }
  | { check: string; state: 'bad'; complaint: Complaint }
  /** Skipped, because a prerequisite of this check failed. */
  | { check: string; state: 'skipped'; because: string };

/** Runs one check. If `run` throws, the error is returned as a `bad` result. */
export async function runCheck(check: string, run: () => Promise<string>): Promise<CheckResult> {
  try {
    return { check, state: 'ok', detail: await run() };
  } catch (error) {
    return { check, state: 'bad', complaint: complaintOf(error) };
  }
}

/** Formats the result of a check as one line. If the check failed or has a warning, the fix follows below. */
export function checkLine(result: CheckResult, paint: Paint): string {
  const name = result.check.padEnd(18);
  switch (result.state) {
    case 'ok':
      if (result.warning === undefined) return `${paint.green('ok ')}  ${name}  ${result.detail}`;
      return `${paint.yellow('!  ')}  ${name}  ${warningText(result.warning)}`;
    case 'skipped':
      return `${paint.yellow('-  ')}  ${name}  not checked: ${result.because}`;
    case 'bad':
      return `${paint.red('BAD')}  ${name}  ${describeComplaint(result.complaint).replaceAll('\n', `\n${' '.repeat(5)}`)}`;
  }
  return result satisfies never;
}

function warningText({ because, fix }: SupportWarning): string {
  return `${because}${fix === undefined ? '' : `\n       fix    ${fix}`}`;
}

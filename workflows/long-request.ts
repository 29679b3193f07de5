/**
 * The frame of a long request, such as a reboot or a CA rotation: record the request, check on it until the cluster's operations have
 * carried it out, and continue as new before the history gets long. Running workflows replay this code, so the order of its activities
 * and timers must not change.
 */
import * as wf from '@temporalio/workflow';
import type { Complaint } from '../cluster/errors.ts';
import { escapedLine, type Markdown } from '../cluster/foreign-text.ts';
import { complaintOfFailure } from './failures.ts';
import { showDetails } from './show-details.ts';

/** The time until the next attempt. `waitsFor` labels the timer in the Web UI. */
export interface Pause {
  seconds: number;
  waitsFor?: string;
}

/** One attempt at recording or checking a request. It returns a pause if another attempt is needed. */
type Attempt = () => Promise<Pause | 'done'>;

interface LongRequest {
  /** True if an earlier run of the workflow has recorded the request. */
  isRecorded: boolean;
  /** Records the request, and wakes the cluster's workflow. It must be idempotent, because it is repeated after an outage. */
  record: Attempt;
  /** Checks once, and reports the progress. */
  check: Attempt;
  /** Reports why an attempt failed. The next attempt follows. */
  reportFailure: (because: string) => void;
  /** Continues as new, with the progress so far. */
  nextRun: () => Promise<never>;
  /** Withdraws the request when a person cancels the workflow. Without it, a recorded request stays in force. */
  withdraw?: () => Promise<void>;
  /** Counts the instructions that people have sent. A new instruction ends the pause between two checks. */
  instructionCount?: () => number;
  /** Number of attempts before the workflow continues as new. The default is 200. */
  attemptsPerRun?: number;
}

const pauseAfterFailure: Pause = { seconds: 5, waitsFor: 'the next attempt' };

/** Answers `query` with `progress`, and shows it in the Web UI. Returns the function that changes the progress, in place. */
export function publishProgress<Progress extends object>(
  query: wf.QueryDefinition<Progress>,
  progress: Progress,
  describe: () => Markdown,
): (next: Partial<Progress>) => void {
  wf.setHandler(query, () => progress);
  showDetails(describe());
  return (next) => {
    Object.assign(progress, next);
    showDetails(describe());
  };
}

/**
 * Runs a long request, and returns when it is over. An activity's failure is reported, and the attempt is repeated.
 * @throws ActivityFailure if the failure is final (see `isFinal`)
 */
export async function runLongRequest(request: LongRequest): Promise<void> {
  try {
    const isRecorded = request.isRecorded || (await repeat('record', request)) === 'done';
    if (isRecorded && (await repeat('check', request)) === 'done') return;
    await wf.condition(wf.allHandlersFinished);
  } catch (error) {
    if (wf.isCancellation(error) && request.withdraw) await wf.CancellationScope.nonCancellable(request.withdraw);
    throw error;
  }
  await request.nextRun();
}

type Part = 'record' | 'check';

/**
 * An outage is never final. Before the request is recorded, every error that needs a person is final: nothing has changed yet, and the
 * person's command shows the error. A recorded request goes on with or without its workflow, so the workflow also outlasts errors that a
 * person can mend, such as a missing right in Vault. It fails only if a later change has superseded the request, or if the
 * cluster is gone. (Up to release 0.2.0, rotations went on even then.)
 */
function isFinal(part: Part, { remedy, code }: Complaint): boolean {
  if (remedy !== 'never') return false;
  const isObsolete = code === 'StalePlan' || code === 'DeclarationMissing' || code === 'ClusterDestroyed';
  return part === 'record' || (isObsolete && wf.patched('obsolete requests end'));
}

/** Up to release 0.2.0, any failure ended these workflows. True while the history of such a run is replayed. */
const failedInOlderRelease = (): boolean =>
  ['rebootNode', 'repairNode', 'replaceNode', 'rotateCertificates'].includes(wf.workflowInfo().workflowType) &&
  !wf.patched('requests outlast outages');

async function repeat(part: Part, request: LongRequest): Promise<'done' | 'history too long'> {
  const { attemptsPerRun = 200 } = request;
  for (let attempts = 1; ; attempts += 1) {
    const outcome = await attemptOnce(part, request);
    if (outcome === 'done') return outcome;
    await pause(
      outcome === 'failed' ? pauseAfterFailure : outcome,
      part === 'check' ? request.instructionCount : undefined,
    );
    if (attempts < attemptsPerRun) continue;
    // Older releases repeated a failed recording in the same run, without a limit.
    if (part === 'check' || outcome !== 'failed' || wf.patched('failed recordings end a run'))
      return 'history too long';
  }
}

async function attemptOnce(part: Part, request: LongRequest): Promise<Pause | 'done' | 'failed'> {
  try {
    return await request[part]();
  } catch (error) {
    if (wf.isCancellation(error) || !(error instanceof wf.ActivityFailure)) throw error;
    const complaint = complaintOfFailure(error);
    if (isFinal(part, complaint) || failedInOlderRelease()) throw error;
    const { message, fix } = complaint;
    request.reportFailure(fix === undefined ? message : `${message} (${fix})`);
    return 'failed';
  }
}

async function pause({ seconds, waitsFor = 'reconciliation' }: Pause, instructionCount?: () => number): Promise<void> {
  if (seconds === 0) return;
  const options = { summary: escapedLine(`waiting for ${waitsFor}`) };
  if (instructionCount === undefined) return wf.sleep(seconds * 1000, options);
  const before = instructionCount();
  await wf.condition(() => instructionCount() > before, seconds * 1000, options);
}

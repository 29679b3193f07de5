import type { Blocker } from '../../cluster/plan.ts';
import type { Phase } from '../../cluster/reconcile/step-base.ts';
import type { OperationProgress } from '../../workflows/contracts.ts';
import type { Retry } from '../session/retries.ts';

/** The result of one poll of an operation's progress. */
export type ProgressSample =
  | { seen: 'progress'; progress: OperationProgress; retries?: Retry[] }
  /** The operation was requested, but an earlier operation has to finish first. */
  | { seen: 'queued' }
  /** Temporal or the Temporal worker does not answer. */
  | { seen: 'silence'; because: string };

/** The client's state while it follows an operation: the current phase, and what was already printed. */
export interface PhaseState {
  /** When the current phase began, in milliseconds since the client started following the operation. */
  since: number;
  phase: Phase | 'queued';
  /** Whether a running step of the current phase was seen. A phase without steps is not printed. */
  runningStep: 'not yet' | 'seen';
  /** Number of steps that the operation had finished when the current phase began. */
  stepsDoneBefore: number;
  stepsDone: number;
  /** When each running step was first seen, for the estimate of the remaining time. */
  stepFirstSeenAt: Record<string, number>;
  running: OperationProgress['running'];
  waits: OperationProgress['waits'];
  /** When Temporal or the worker stopped answering; absent while both answer. */
  silentSince?: number;
  /** Identities of the blockers that were already printed. */
  printedBlockers: string[];
  /** Retry reasons that were already printed. */
  printedRetries: string[];
}

/** An event to print, for example: a phase ended, a blocker appeared, or Temporal stopped answering. */
export type ProgressEvent =
  | { kind: 'phase-began'; phase: PhaseState['phase']; at: number; steps: string[] }
  | { kind: 'phase-ended'; phase: PhaseState['phase']; took: number; steps: number }
  | { kind: 'blocked'; blocker: Blocker }
  | { kind: 'retrying'; retry: Retry }
  | { kind: 'silent'; because: string }
  /** Temporal and the worker answer again, `after` milliseconds after they stopped. */
  | { kind: 'back'; after: number };

export const initialPhaseState: PhaseState = {
  since: 0,
  phase: 'queued',
  runningStep: 'not yet',
  stepsDoneBefore: 0,
  stepsDone: 0,
  stepFirstSeenAt: {},
  running: [],
  waits: [],
  printedBlockers: [],
  printedRetries: [],
};

/**
 * Applies a sample to the tracked state. Returns the new state and the events to print. `at` is in milliseconds since the client started
 * following the operation. Pure.
 */
export function applySample(
  track: PhaseState,
  sample: ProgressSample,
  at: number,
): { track: PhaseState; events: ProgressEvent[] } {
  if (sample.seen === 'silence') return noteConnectionLost(track, sample.because, at);
  const { track: connectedTrack, events } = noteConnectionRestored(track, at);
  if (sample.seen === 'queued') return { track: connectedTrack, events };
  const next = applyProgress(connectedTrack, sample.progress, at);
  const withRetries = noteRetries(next.track, sample.retries ?? []);
  return { track: withRetries.track, events: [...events, ...next.events, ...withRetries.events] };
}

/** Emits one event for each distinct retry reason, however often the reason appears. */
function noteRetries(track: PhaseState, retries: Retry[]): { track: PhaseState; events: ProgressEvent[] } {
  const newRetries = retries.filter(({ because }) => !track.printedRetries.includes(because));
  const printedRetries = [...track.printedRetries, ...newRetries.map(({ because }) => because)];
  return { track: { ...track, printedRetries }, events: newRetries.map((retry) => ({ kind: 'retrying', retry })) };
}

function noteConnectionLost(track: PhaseState, because: string, at: number) {
  if (track.silentSince !== undefined) return { track, events: [] };
  return { track: { ...track, silentSince: at }, events: [{ kind: 'silent' as const, because }] };
}

function noteConnectionRestored(track: PhaseState, at: number): { track: PhaseState; events: ProgressEvent[] } {
  const { silentSince, ...rest } = track;
  if (silentSince === undefined) return { track, events: [] };
  return { track: rest, events: [{ kind: 'back', after: at - silentSince }] };
}

function applyProgress(
  before: PhaseState,
  progress: OperationProgress,
  at: number,
): { track: PhaseState; events: ProgressEvent[] } {
  const { track, events } = switchPhase(before, progress, at);
  const newBlockers = progress.blockers.filter((blocker) => !track.printedBlockers.includes(blockerIdentity(blocker)));
  const stepFirstSeenAt = Object.fromEntries(
    progress.running.map(({ step }) => [step, track.stepFirstSeenAt[step] ?? at]),
  );
  const phaseBegins = track.runningStep === 'not yet' && progress.running.length > 0;
  const steps = progress.running.map(({ step }) => step);
  return {
    events: [
      ...events,
      ...(phaseBegins ? [{ kind: 'phase-began' as const, phase: track.phase, at, steps }] : []),
      ...newBlockers.map((blocker) => ({ kind: 'blocked' as const, blocker })),
    ],
    track: {
      ...track,
      ...(phaseBegins && { runningStep: 'seen' as const }),
      stepsDone: progress.doneCount ?? progress.done.length,
      stepFirstSeenAt,
      running: progress.running,
      waits: progress.waits,
      printedBlockers: [...track.printedBlockers, ...newBlockers.map(blockerIdentity)],
    },
  };
}

/** Ends the current phase if a new phase or operation has begun. A new operation is detected by a drop in the count of finished steps. */
function switchPhase(
  track: PhaseState,
  { phase, done, doneCount = done.length }: OperationProgress,
  at: number,
): { track: PhaseState; events: ProgressEvent[] } {
  const isNewOperation = doneCount < track.stepsDone;
  if (!isNewOperation && phase === track.phase) return { track, events: [] };
  const stepsDoneBefore = isNewOperation ? 0 : doneCount;
  return {
    events: phaseEndedEvents(track, isNewOperation ? track.stepsDone : doneCount, at),
    track: { ...track, phase, since: at, runningStep: 'not yet', stepsDoneBefore },
  };
}

/** Returns the `phase-ended` event for the current phase, or no event if the phase had no steps. */
export function phaseEndedEvents(track: PhaseState, stepsDone: number, at: number): ProgressEvent[] {
  const steps = stepsDone - track.stepsDoneBefore;
  if (track.phase === 'queued' || (steps === 0 && track.runningStep === 'not yet')) return [];
  return [{ kind: 'phase-ended', phase: track.phase, took: at - track.since, steps }];
}

function blockerIdentity({ gate, node, component }: Blocker): string {
  return [gate, node ?? '', component ?? ''].join(' ');
}

/**
 * Estimates the milliseconds until the running steps end, from the number of nodes that each has finished. Undefined until every
 * running step has finished at least one node.
 */
export function timeLeft({ running, stepFirstSeenAt }: PhaseState, at: number): number | undefined {
  const estimates = running.map(({ step, done, of }) => {
    const elapsed = at - (stepFirstSeenAt[step] ?? at);
    return done === 0 || elapsed === 0 ? undefined : (elapsed / done) * (of - done);
  });
  if (estimates.length === 0 || estimates.some((one) => one === undefined)) return undefined;
  return Math.max(...estimates.map((one) => one ?? 0));
}

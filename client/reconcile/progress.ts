import { count, duration } from '../terminal/output.ts';
import { type Paint, paintFor } from '../terminal/paint.ts';
import { retryText } from '../session/retries.ts';
import {
  applySample,
  initialPhaseState,
  phaseEndedEvents,
  type ProgressEvent,
  type PhaseState,
  type ProgressSample,
  timeLeft,
} from './phases.ts';
import { type Output, stderr } from '../terminal/terminal.ts';

const FRAMES = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];
/** Without a terminal, a long phase prints a line at this interval, in milliseconds. */
const PROGRESS_LINE_MS = 15_000;

/** Shows an operation's progress on standard error. A terminal gets a status line that updates in place; other output gets plain lines. */
export class ProgressView {
  readonly #screen: Output;
  readonly #paint: Paint;
  readonly #clock: () => number;
  readonly #began: number;
  #track: PhaseState = initialPhaseState;
  #frame = 0;
  #lastPrintedAt = 0;

  constructor(screen: Output = stderr, clock: () => number = () => performance.now()) {
    this.#screen = screen;
    this.#paint = paintFor(screen);
    this.#clock = clock;
    this.#began = clock();
  }

  /** Milliseconds since this view was created. */
  elapsed(): number {
    return this.#clock() - this.#began;
  }

  show(sample: ProgressSample): void {
    const at = this.elapsed();
    const { track, events } = applySample(this.#track, sample, at);
    this.#track = track;
    for (const event of events) this.#printEvent(event);
    if (this.#screen.isTTY) this.#draw(at);
    else if (at - this.#lastPrintedAt >= PROGRESS_LINE_MS)
      this.#writeLine(this.#timestamp(at) + progressLine(track, at));
  }

  /** Ends the current phase, and clears the status line. */
  end(): void {
    this.#clear();
    for (const event of phaseEndedEvents(this.#track, this.#track.stepsDone, this.elapsed())) this.#printEvent(event);
  }

  /** Prints a permanent line above the status line. */
  printLine(text: string): void {
    this.#clear();
    this.#writeLine(text);
  }

  #printEvent(event: ProgressEvent): void {
    if (event.kind === 'phase-began' && this.#screen.isTTY) return;
    this.#clear();
    this.#writeLine((this.#screen.isTTY ? '' : this.#timestamp(this.elapsed())) + eventLine(event, this.#paint));
  }

  #writeLine(text: string): void {
    this.#lastPrintedAt = this.elapsed();
    this.#screen.write(`${text}\n`);
  }

  #draw(at: number): void {
    const frame = FRAMES[this.#frame++ % FRAMES.length] ?? '';
    this.#screen.replaceLine(`${frame} ${progressLine(this.#track, at)}`);
  }

  #clear(): void {
    if (this.#screen.isTTY) this.#screen.replaceLine('');
  }

  #timestamp(at: number): string {
    return `[${(at / 1000).toFixed(1).padStart(6)} s] `;
  }
}

/** Formats the status line: the phase, the elapsed time, the remaining time, and the running steps with their node counts. */
export function progressLine(track: PhaseState, at: number): string {
  const elapsed = duration(at - track.since);
  if (track.silentSince !== undefined) return `no answer for ${duration(at - track.silentSince)}; trying again`;
  if (track.phase === 'queued') return `waiting for the operation to begin  ${elapsed}`;
  const [wait] = track.waits;
  if (track.running.length === 0)
    return wait === undefined
      ? `looking at the cluster  ${elapsed}`
      : `waiting for ${wait.on}  ${elapsed}  ${wait.because}`;
  const left = timeLeft(track, at);
  const steps = abbreviateSteps(
    track.running.map(({ step, done, of }) => (of > 1 ? `${done} of ${of}: ${step}` : step)),
  );
  return [track.phase, elapsed, left === undefined ? '' : `about ${duration(left)} left`, steps]
    .filter((part) => part !== '')
    .join('  ');
}

const MAX_STEPS_SHOWN = 2;
const MAX_STEP_LENGTH = 100;

/** The first few steps, shortened, followed by the number of steps that are not shown. */
function abbreviateSteps(steps: string[]): string {
  // A step's title may contain an ellipsis of its own. Make sure that a shortened title does not end with two ellipses.
  const shown = steps
    .slice(0, MAX_STEPS_SHOWN)
    .map((step) =>
      step.length <= MAX_STEP_LENGTH ? step : `${step.slice(0, MAX_STEP_LENGTH - 1).replace(/…\W*$/u, '')}…`,
    );
  const omitted = steps.length - shown.length;
  return omitted === 0 ? shown.join(' | ') : `${shown.join(' | ')} and ${count(omitted, 'more step')}`;
}

export function eventLine(event: ProgressEvent, paint: Paint): string {
  switch (event.kind) {
    case 'phase-began':
      return `${event.phase}: ${abbreviateSteps(event.steps)}`;
    case 'phase-ended':
      return `${paint.green('✓')} ${event.phase.padEnd(18)} ${duration(event.took).padStart(8)}  ${count(event.steps, 'step')}`;
    case 'blocked':
      return `${paint.yellow('!')} ${event.blocker.because}`;
    case 'retrying':
      return `${paint.yellow('!')} trying again: ${retryText(event.retry)}`;
    case 'silent':
      return `${paint.yellow('!')} ${event.because}; the work goes on without this terminal. Trying again`;
    case 'back':
      return `${paint.green('✓')} connection restored after ${duration(event.after)}`;
  }
  return event satisfies never;
}

import { duration } from '../terminal/output.ts';

/** How long a command keeps waiting for a server that is down: long enough for a server restart, short enough for scripts. */
const giveUpAfterMilliseconds = 120_000;

/** Measures how long requests have gone unanswered. Does no I/O and sets no timeout: it only reads the clock. */
export interface NoResponseTimer {
  onResponse(): void;
  /** Called when a request got no answer. Returns whether to try again. */
  onNoResponse(): 'try again' | 'give up';
}

export function createNoResponseTimer(clock: () => number = () => performance.now()): NoResponseTimer {
  let unansweredSince: number | undefined;
  return {
    onResponse() {
      unansweredSince = undefined;
    },
    onNoResponse() {
      unansweredSince ??= clock();
      return clock() - unansweredSince < giveUpAfterMilliseconds ? 'try again' : 'give up';
    },
  };
}

/** The message that a command prints when it stops waiting and exits with code 4. */
export function gaveUpWaitingText(cluster: string): string {
  return `Temporal (or every worker) has not responded for ${duration(giveUpAfterMilliseconds)}, so this command stops waiting. The work continues; check it with: cke-client status --cluster ${cluster}`;
}

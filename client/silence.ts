import { duration } from './output.ts';

/** Milliseconds that a server may be down while a command waits: enough for a restart, short enough for scripts. */
const longestMilliseconds = 120_000;

/** Measures for how long nothing has answered. Pure except for its clock. */
export interface Silence {
  heard(): void;
  /** Called when a request got no answer. Returns whether to try again. */
  unheard(): 'try again' | 'give up';
}

export function createSilence(clock: () => number = () => performance.now()): Silence {
  let since: number | undefined;
  return {
    heard() {
      since = undefined;
    },
    unheard() {
      since ??= clock();
      return clock() - since < longestMilliseconds ? 'try again' : 'give up';
    },
  };
}

/** Printed before the command ends with exit code 4. */
export function lostText(cluster: string): string {
  return `Temporal (or every worker) has been silent for ${duration(longestMilliseconds)}: this command stops waiting. The work goes on; look again with: cke-client status --cluster ${cluster}`;
}

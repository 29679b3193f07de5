import * as wf from '@temporalio/workflow';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';
import { wakeEntity } from './wake.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const looksPerRun = 200;

/** Seconds between two checks. Waiting machines are checked less often, because there may be many of them. */
const pauseSeconds = { working: 5, waiting: 60 };

interface Progress {
  stage: string;
  because: string;
}

interface Wish<P extends Progress> {
  cluster: string;
  /** Describes the request, such as `reboot of worker-1`. */
  what: string;
  /** `run` records the request. `because` is the reason with which the entity is then woken. */
  ask: { run: () => Promise<void>; because: string };
  look: () => Promise<P & { isNext: boolean }>;
  isOver: (stage: P['stage']) => boolean;
  /** Withdraws the request when a person cancels the workflow. */
  cancel: () => Promise<void>;
}

/**
 * Records a request for a machine, and watches until reconcile has done it. Updates `state` with the progress.
 * @returns `look on` when the history has become long: the workflow then continues as new
 */
export async function followMachine<P extends Progress>(state: P, wish: Wish<P>): Promise<'over' | 'look on'> {
  const { cluster, what, ask } = wish;
  try {
    if (state.stage === 'asking') {
      await ask.run();
      await wakeEntity(cluster, ask.because);
    }
    for (let look = 0; look < looksPerRun; look += 1) {
      const { isNext, ...seen } = await wish.look();
      Object.assign(state, seen);
      showDetails(inMarkdown`**${cluster}**: ${what} · ${state.stage}: ${state.because}`);
      if (wish.isOver(state.stage)) return 'over';
      if (isNext) await wakeEntity(cluster, `${what} is next`);
      const waits = state.stage === 'queued' || state.stage === 'postponed';
      await wf.sleep((waits ? pauseSeconds.waiting : pauseSeconds.working) * 1000, { summary: 'reconcile is at work' });
    }
  } catch (error) {
    if (wf.isCancellation(error))
      await wf.CancellationScope.nonCancellable(async () => {
        await wish.cancel();
        await wakeEntity(cluster, `the ${what} was cancelled`);
      });
    throw error;
  }
  return 'look on';
}

import * as wf from '@temporalio/workflow';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';
import { wakeEntity } from './wake.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const checksPerRun = 200;

/** Seconds between two checks. Queued and postponed requests are checked less often, because there may be many of them. */
const pollSeconds = { working: 5, waiting: 60 };

interface Progress {
  stage: string;
  because: string;
}

interface MachineRequest<P extends Progress> {
  cluster: string;
  /** Describes the request, such as `reboot of worker-1`. */
  what: string;
  /** `run` records the request. The cluster's entity workflow is then woken, with `because` as the reason. */
  ask: { run: () => Promise<void>; because: string };
  /** Reads the progress. `isNext` is true if the request may proceed, but the cluster's entity workflow has not noticed yet. */
  checkProgress: () => Promise<P & { isNext: boolean }>;
  isOver: (stage: P['stage']) => boolean;
  /** Withdraws the request when a person cancels the workflow. */
  cancel: () => Promise<void>;
}

/**
 * Records a request for a machine, such as a reboot, and polls until the cluster's operations have carried it out. Writes the progress
 * to `state`.
 * @returns `history too long` if the caller must continue as new
 */
export async function trackMachineRequest<P extends Progress>(
  state: P,
  request: MachineRequest<P>,
): Promise<'over' | 'history too long'> {
  const { cluster, what, ask } = request;
  try {
    if (state.stage === 'asking') {
      await ask.run();
      await wakeEntity(cluster, ask.because);
    }
    for (let checks = 0; checks < checksPerRun; checks += 1) {
      const { isNext, ...progress } = await request.checkProgress();
      Object.assign(state, progress);
      showDetails(inMarkdown`**${cluster}**: ${what} · ${state.stage}: ${state.because}`);
      if (request.isOver(state.stage)) return 'over';
      if (isNext) await wakeEntity(cluster, `${what} is next`);
      const isWaiting = state.stage === 'queued' || state.stage === 'postponed';
      await wf.sleep((isWaiting ? pollSeconds.waiting : pollSeconds.working) * 1000, {
        summary: 'waiting for reconciliation',
      });
    }
  } catch (error) {
    if (wf.isCancellation(error))
      await wf.CancellationScope.nonCancellable(async () => {
        await request.cancel();
        await wakeEntity(cluster, `the ${what} was cancelled`);
      });
    throw error;
  }
  return 'history too long';
}

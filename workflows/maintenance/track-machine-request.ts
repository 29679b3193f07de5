import type * as wf from '@temporalio/workflow';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import { publishProgress, runLongRequest } from '../long-request.ts';
import { wakeEntity } from '../reconcile/wake.ts';

/** Seconds between two checks. Queued and postponed requests are checked less often, because there may be many of them. */
const pollSeconds = { working: 5, waiting: 60 };

interface Progress<Stage> {
  stage: Stage | 'asking' | 'queued';
  because: string;
}

interface MachineRequest<Stage> {
  cluster: string;
  query: wf.QueryDefinition<Progress<Stage>>;
  /** Describes the request, such as `reboot of worker-1`. */
  what: string;
  /** `run` records the request. The cluster's entity workflow is then woken, with `because` as the reason. */
  ask: { run: () => Promise<void>; because: string };
  /** Reads the progress. `isNext` is true if the request may proceed, but the cluster's entity workflow has not noticed yet. */
  checkProgress: () => Promise<Progress<Stage> & { isNext: boolean }>;
  isOver: (stage: Progress<Stage>['stage']) => boolean;
  /** Withdraws the request when a person cancels the workflow. */
  cancel: () => Promise<void>;
  /** Continues as new, with the progress so far. */
  nextRun: () => Promise<never>;
}

/**
 * The long request of a queue of machines: records a request, such as a reboot, and polls until the cluster's operations have carried it
 * out. Writes the progress to `state`.
 */
export async function trackMachineRequest<Stage extends string>(
  state: Progress<Stage>,
  { cluster, query, what, ask, checkProgress, isOver, cancel, nextRun }: MachineRequest<Stage>,
): Promise<void> {
  const report = publishProgress(
    query,
    state,
    () => inMarkdown`**${cluster}**: ${what} · ${state.stage}: ${state.because}`,
  );
  await runLongRequest({
    isRecorded: state.stage !== 'asking',
    async record() {
      await ask.run();
      // The next run must not record the request again, even if every check of this run fails.
      report({ stage: 'queued', because: ask.because });
      await wakeEntity(cluster, ask.because);
      return 'done';
    },
    async check() {
      const { isNext, ...progress } = await checkProgress();
      report(progress);
      if (isOver(state.stage)) return 'done';
      if (isNext) await wakeEntity(cluster, `${what} is next`);
      const isWaiting = state.stage === 'queued' || state.stage === 'postponed';
      return { seconds: isWaiting ? pollSeconds.waiting : pollSeconds.working };
    },
    reportFailure: (because) => report({ because }),
    async withdraw() {
      await cancel();
      await wakeEntity(cluster, `the ${what} was cancelled`);
    },
    nextRun,
  });
}

import * as wf from '@temporalio/workflow';
import { checkKeyChange } from './key-change-check.ts';
import { keyChangeProgress, type KeyChangeProgress } from '../contracts.ts';
import { publishProgress, runLongRequest } from '../long-request.ts';
import { rotationActivities } from '../proxies.ts';
import { wakeEntity } from '../reconcile/wake.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';

/** Seconds between checks: `idleSeconds` while the old key can't be dropped yet, otherwise `busySeconds`. */
const [busySeconds, idleSeconds] = [2, 10];

export interface ChangeSecretsKeyInput {
  cluster: string;
  by: string;
  /** The progress so far, passed on when the workflow continues as new. */
  carried?: KeyChangeProgress;
}

/**
 * Changes the key or the provider that encrypts Secrets. Whenever a stage is complete, this workflow writes the next stage to the
 * encryption record. An operation then recreates the API servers. In the stage `rewriting`, this workflow rewrites the stored Secrets.
 * The workflow ends when the old key has been dropped.
 *
 * Started by `cke-client secrets rotate-key`, with the workflow id `cluster/<name>/secrets-key`. If the workflow is terminated, running
 * that command again resumes at the recorded stage.
 */
export async function changeSecretsKey({ cluster, by, carried }: ChangeSecretsKeyInput): Promise<KeyChangeProgress> {
  const state: KeyChangeProgress = carried ?? { stage: 'beginning', because: `${by} asked` };
  const reportProgress = publishProgress(
    keyChangeProgress,
    state,
    () => inMarkdown`**${cluster}**: ${state.change ?? 'key of Secrets'} · ${state.stage}: ${state.because}`,
  );
  const wake = (because: string) => wakeEntity(cluster, because);
  await runLongRequest({
    isRecorded: state.stage !== 'beginning',
    async record() {
      const { change } = await rotationActivities.beginKeyChange({ cluster, by });
      reportProgress({ change, stage: 'adding', because: 'the key change has begun' });
      await wake(`${by} changes the key of Secrets`);
      return 'done';
    },
    async check() {
      const pace = await checkKeyChange(cluster, { activities: rotationActivities, reportProgress, wake });
      return state.stage === 'done' ? 'done' : { seconds: pace === 'busy' ? busySeconds : idleSeconds };
    },
    reportFailure: (because) => reportProgress({ because }),
    nextRun: () => wf.continueAsNew<typeof changeSecretsKey>({ cluster, by, carried: state }),
    attemptsPerRun: 150,
  });
  return state;
}

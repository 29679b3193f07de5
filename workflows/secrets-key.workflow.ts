import * as wf from '@temporalio/workflow';
import { checkKeyChange } from './campaigns/key-change-check.ts';
import { keyChangeProgress, type KeyChangeProgress } from './contracts.ts';
import { complaintOfFailure } from './failures.ts';
import { rotationActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const checksPerRun = 150;

/** Seconds between checks: `idleSeconds` after an error or while the old key can't be dropped yet, otherwise `busySeconds`. */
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
  wf.setHandler(keyChangeProgress, () => state);
  const reportProgress = (next: Partial<KeyChangeProgress>) => {
    Object.assign(state, next);
    showDetails(inMarkdown`**${cluster}**: ${state.change ?? 'key of Secrets'} · ${state.stage}: ${state.because}`);
  };
  while (state.stage === 'beginning') await begin({ cluster, by }, reportProgress);
  for (let checks = 0; checks < checksPerRun; checks += 1) {
    const seconds = await checkAndAdvance(cluster, reportProgress);
    if (state.stage === 'done') return state;
    await wf.sleep(seconds * 1000);
  }
  return wf.continueAsNew<typeof changeSecretsKey>({ cluster, by, carried: state });
}

type ReportProgress = (next: Partial<KeyChangeProgress>) => void;

/** @throws ActivityFailure if a person has to act first; the key change has not begun in that case */
async function begin({ cluster, by }: ChangeSecretsKeyInput, reportProgress: ReportProgress): Promise<void> {
  try {
    const { change } = await rotationActivities.beginKeyChange({ cluster, by });
    reportProgress({ change, stage: 'adding', because: 'the key change has begun' });
    await wakeEntity(cluster, `${by} changes the key of Secrets`);
  } catch (error) {
    const { message, remedy } = complaintOfFailure(error);
    if (wf.isCancellation(error) || remedy === 'never') throw error;
    reportProgress({ because: message });
    await wf.sleep(idleSeconds * 1000);
  }
}

/** Checks once, and enters the next stage if possible. Returns the seconds until the next check. */
async function checkAndAdvance(cluster: string, reportProgress: ReportProgress): Promise<number> {
  const wake = (because: string) => wakeEntity(cluster, because);
  try {
    const pace = await checkKeyChange(cluster, {
      activities: rotationActivities,
      reportProgress,
      wake,
    });
    return pace === 'busy' ? busySeconds : idleSeconds;
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    reportProgress({ because: complaintOfFailure(error).message });
    return idleSeconds;
  }
}

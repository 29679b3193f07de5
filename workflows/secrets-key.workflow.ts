import * as wf from '@temporalio/workflow';
import { lookAtKeyChange } from './campaigns/key-change-look.ts';
import { keyChangeProgress, type KeyChangeProgress } from './contracts.ts';
import { complaintOfFailure } from './failures.ts';
import { rotationActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const looksPerRun = 150;

/** Seconds between checks: `busySeconds` while API servers are being replaced, `idleSeconds` while waiting for people or servers. */
const [busySeconds, idleSeconds] = [2, 10];

export interface ChangeSecretsKey {
  cluster: string;
  by: string;
  carried?: KeyChangeProgress;
}

/**
 * Campaign that changes the key, or the provider, for Secrets. Whenever a stage is complete, the campaign writes the next stage to the
 * encryption record. In the stage `rewriting` it rewrites the stored Secrets. Reconcile replaces the API servers. Started by
 * `cke-client secrets rotate-key`, id `cluster/<name>/secrets-key`; ends when the old key is dropped. If the workflow is terminated, the
 * same command continues at the recorded stage.
 */
export async function changeSecretsKey({ cluster, by, carried }: ChangeSecretsKey): Promise<KeyChangeProgress> {
  const state: KeyChangeProgress = carried ?? { stage: 'beginning', because: `${by} asked` };
  wf.setHandler(keyChangeProgress, () => state);
  const tell = (next: Partial<KeyChangeProgress>) => {
    Object.assign(state, next);
    showDetails(inMarkdown`**${cluster}**: ${state.change ?? 'key of Secrets'} · ${state.stage}: ${state.because}`);
  };
  while (state.stage === 'beginning') await begin({ cluster, by }, tell);
  for (let look = 0; look < looksPerRun; look += 1) {
    const seconds = await oneLook(cluster, tell);
    if (state.stage === 'done') return state;
    await wf.sleep(seconds * 1000);
  }
  return wf.continueAsNew<typeof changeSecretsKey>({ cluster, by, carried: state });
}

type Tell = (next: Partial<KeyChangeProgress>) => void;

/** @throws ActivityFailure if a person has to act first; the key change has not begun in that case */
async function begin({ cluster, by }: ChangeSecretsKey, tell: Tell): Promise<void> {
  try {
    const { change } = await rotationActivities.beginKeyChange({ cluster, by });
    tell({ change, stage: 'adding', because: 'the key is made' });
    await wakeEntity(cluster, `${by} changes the key of Secrets`);
  } catch (error) {
    const { message, remedy } = complaintOfFailure(error);
    if (wf.isCancellation(error) || remedy === 'never') throw error;
    tell({ because: message });
    await wf.sleep(idleSeconds * 1000);
  }
}

/** Checks once, and enters the next stage if possible. Returns the seconds until the next check. */
async function oneLook(cluster: string, tell: Tell): Promise<number> {
  const wake = (because: string) => wakeEntity(cluster, because);
  try {
    const pace = await lookAtKeyChange(cluster, { activities: rotationActivities, tell, wake });
    return pace === 'busy' ? busySeconds : idleSeconds;
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    tell({ because: complaintOfFailure(error).message });
    return idleSeconds;
  }
}

import type { EncryptionActivities, KeyChangeCheckResult } from '../../activities/contracts/campaigns.ts';
import type { KeyChangeStage } from '../../cluster/encryption/key-change.ts';

/** The dependencies of the workflow that changes the encryption key for Secrets. The simulator supplies its own implementations. */
export interface KeyChangeCheckDeps {
  activities: EncryptionActivities;
  /** Reports the progress. */
  reportProgress: (next: { stage?: KeyChangeStage | 'done'; because: string }) => void;
  /** Wakes the cluster's workflow after the desired state has changed. */
  wake: (because: string) => Promise<void>;
}

/**
 * How soon to check again. The pace is `idle` if no Secret is left to rewrite but the key change can't advance, for example because an API
 * server is down. Otherwise it is `busy`.
 */
export type Pace = 'busy' | 'idle';

/** Checks the current stage of the key change, and advances to the next stage if possible. Keeps waiting while API servers are down. */
export async function checkKeyChange(cluster: string, campaign: KeyChangeCheckDeps): Promise<Pace> {
  const { activities, reportProgress, wake } = campaign;
  const result = await activities.advanceKeyChange({ cluster, secrets: 'unknown' });
  reportProgress({ ...(result.stage && { stage: result.stage }), because: result.because });
  if (result.state === 'done') reportProgress({ stage: 'done', because: result.because });
  if (result.state === 'moved') await wake(`key of Secrets: ${result.because}`);
  return result.stage === 'rewriting' ? rewriteAll({ cluster, checkBefore: result }, campaign) : 'busy';
}

interface RewritePassInput {
  cluster: string;
  /** Result of the check that ran right before the rewrite. */
  checkBefore: KeyChangeCheckResult;
}

/**
 * Makes one pass over all Secrets, and rewrites each Secret that is encrypted with the old key. If the pass finds no such Secret, checks
 * the API servers once more, so that the old key can be dropped.
 */
async function rewriteAll(
  { cluster, checkBefore }: RewritePassInput,
  { activities, reportProgress, wake }: KeyChangeCheckDeps,
): Promise<Pace> {
  let pass = { cluster, looked: 0, rewritten: 0, after: undefined as string | undefined };
  do {
    const { after, ...input } = pass;
    const next = await activities.rewriteSecrets({ ...input, ...(after !== undefined && { after }) });
    pass = { ...next, after: next.after };
  } while (pass.after !== undefined);
  reportProgress({ because: `${pass.looked} Secrets were checked, and ${pass.rewritten} were rewritten` });
  if (pass.rewritten > 0) return 'busy';
  // An API server that came back during the pass may have written Secrets with the old key. So the pass can be trusted only if every
  // API server had this stage's keys right before the pass began. `servers === 'open'` means that the check could not confirm this.
  if (checkBefore.servers === 'open') {
    reportProgress({ because: checkBefore.because });
    return checkBefore.state === 'moved' ? 'busy' : 'idle';
  }
  const result = await activities.advanceKeyChange({ cluster, secrets: 'clean' });
  reportProgress({ ...(result.stage && { stage: result.stage }), because: result.because });
  if (result.state === 'moved') await wake(`key of Secrets: ${result.because}`);
  return result.state === 'moved' ? 'busy' : 'idle';
}

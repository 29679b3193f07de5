import type { EncryptionActivities, KeyChangeCheckResult } from '../../activities/contracts/campaigns.ts';
import type { KeyChangeStage } from '../../cluster/encryption/key-change.ts';

/** The external calls of the workflow that changes the encryption key for Secrets. The simulator replaces these calls. */
export interface KeyChangeCampaign {
  activities: EncryptionActivities;
  /** Reports the progress. */
  tell: (next: { stage?: KeyChangeStage | 'done'; because: string }) => void;
  /** Wakes the cluster's workflow after the desired state has changed. */
  wake: (because: string) => Promise<void>;
}

/**
 * How soon to check again. The pace is `busy` while API servers are being replaced, and `idle` while the key change waits for people or
 * servers.
 */
export type Pace = 'busy' | 'idle';

/** Checks the current stage of the key change, and advances to the next stage if possible. Keeps waiting while servers are down. */
export async function checkKeyChange(cluster: string, campaign: KeyChangeCampaign): Promise<Pace> {
  const { activities, tell, wake } = campaign;
  const seen = await activities.advanceKeyChange({ cluster, secrets: 'unknown' });
  tell({ ...(seen.stage && { stage: seen.stage }), because: seen.because });
  if (seen.state === 'done') tell({ stage: 'done', because: seen.because });
  if (seen.state === 'moved') await wake(`key of Secrets: ${seen.because}`);
  return seen.stage === 'rewriting' ? rewriteAll({ cluster, look: seen }, campaign) : 'busy';
}

interface RewritePassInput {
  cluster: string;
  /** Result of the check that ran right before the rewrite. */
  look: KeyChangeCheckResult;
}

/**
 * Makes one pass over all Secrets, and rewrites each Secret that is encrypted with the old key. If the pass finds no such Secret, checks
 * the API servers once more, so that the old key can be dropped.
 */
async function rewriteAll(
  { cluster, look }: RewritePassInput,
  { activities, tell, wake }: KeyChangeCampaign,
): Promise<Pace> {
  let pass = { cluster, looked: 0, rewritten: 0, after: undefined as string | undefined };
  do {
    const { after, ...input } = pass;
    const next = await activities.rewriteSecrets({ ...input, ...(after !== undefined && { after }) });
    pass = { ...next, after: next.after };
  } while (pass.after !== undefined);
  tell({ because: `${pass.looked} Secrets were checked, and ${pass.rewritten} were rewritten` });
  if (pass.rewritten > 0) return 'busy';
  // An API server that came back during the pass may have written Secrets with the old key. So the pass counts only if every API server
  // had the keys of this stage right before the pass began (`open` means that this was not confirmed).
  if (look.servers === 'open') {
    tell({ because: look.because });
    return look.state === 'moved' ? 'busy' : 'idle';
  }
  const seen = await activities.advanceKeyChange({ cluster, secrets: 'clean' });
  tell({ ...(seen.stage && { stage: seen.stage }), because: seen.because });
  if (seen.state === 'moved') await wake(`key of Secrets: ${seen.because}`);
  return seen.state === 'moved' ? 'busy' : 'idle';
}

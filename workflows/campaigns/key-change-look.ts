import type { EncryptionActivities, KeyChangeLook } from '../../activities/contracts/campaigns.ts';
import type { KeyChangeStage } from '../../cluster/encryption/key-change.ts';

/** Ports of the campaign that changes the key for Secrets. The simulator replaces them. */
export interface KeyChangeCampaign {
  activities: EncryptionActivities;
  /** Reports the progress. */
  tell: (next: { stage?: KeyChangeStage | 'done'; because: string }) => void;
  /** Wakes the cluster's entity workflow, because the wanted state has changed. */
  wake: (because: string) => Promise<void>;
}

/**
 * How soon to check again. The pace is `busy` while API servers are being replaced, and `idle` while the campaign waits for people or
 * servers.
 */
export type Pace = 'busy' | 'idle';

/** Checks the present stage, and enters the next one if possible. Never gives up when servers are down. */
export async function lookAtKeyChange(cluster: string, campaign: KeyChangeCampaign): Promise<Pace> {
  const { activities, tell, wake } = campaign;
  const seen = await activities.advanceKeyChange({ cluster, secrets: 'unknown' });
  tell({ ...(seen.stage && { stage: seen.stage }), because: seen.because });
  if (seen.state === 'done') tell({ stage: 'done', because: seen.because });
  if (seen.state === 'moved') await wake(`key of Secrets: ${seen.because}`);
  return seen.stage === 'rewriting' ? rewriteAll({ cluster, look: seen }, campaign) : 'busy';
}

interface Rewriting {
  cluster: string;
  /** Result of the check that ran right before the rewrite. */
  look: KeyChangeLook;
}

/** Goes through all Secrets once. If none has the old key, the API servers are checked once more, and the old key can be dropped. */
async function rewriteAll({ cluster, look }: Rewriting, { activities, tell, wake }: KeyChangeCampaign): Promise<Pace> {
  let pass = { cluster, looked: 0, rewritten: 0, after: undefined as string | undefined };
  do {
    const { after, ...input } = pass;
    const next = await activities.rewriteSecrets({ ...input, ...(after !== undefined && { after }) });
    pass = { ...next, after: next.after };
  } while (pass.after !== undefined);
  tell({ because: `${pass.looked} Secrets were looked at, ${pass.rewritten} were rewritten` });
  // An API server that came back meanwhile may have written with the old key. So the pass only counts if, right before it, every API
  // server was seen with the keys of this stage.
  if (pass.rewritten > 0) return 'busy';
  if (look.servers === 'open') {
    tell({ because: look.because });
    return look.state === 'moved' ? 'busy' : 'idle';
  }
  const seen = await activities.advanceKeyChange({ cluster, secrets: 'clean' });
  tell({ ...(seen.stage && { stage: seen.stage }), because: seen.because });
  if (seen.state === 'moved') await wake(`key of Secrets: ${seen.because}`);
  return seen.state === 'moved' ? 'busy' : 'idle';
}

import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import type { Rotatable, Rotation } from '../../cluster/certificates/trust.ts';
import type { RotationActivities, RotationCheckResult, RotationRef } from '../../activities/contracts/campaigns.ts';

/** The external calls that a CA rotation makes. The simulator replaces these calls. */
export interface RotationCampaignDeps {
  activities: RotationActivities;
  /** Wakes the cluster's workflow after the desired state has changed. */
  wake: (because: string) => Promise<void>;
}

/** Checks the rotation's current stage. If that stage is complete, advances to the next one. */
export async function lookAtRotation(
  ref: RotationRef,
  { activities, wake }: RotationCampaignDeps,
): Promise<RotationCheckResult> {
  const result = await activities.lookAtRotation(ref);
  const { rotation, state } = result;
  if (rotation === undefined || state === 'over') return result;
  if (state === 'complete') {
    await activities.settleHolders(ref);
    await activities.advanceRotation({ ...ref, stage: rotation.stage });
    await wake(`${ref.of}: ${rotation.stage} is complete`);
  } else if (mustSettleHoldersFirst(ref.of, rotation)) {
    await activities.settleHolders(ref);
  }
  return result;
}

/**
 * Whether the stage can't complete until `settleHolders` has run. Reconciliation does not update the copies of the CA in running pods, or
 * in Vault's login settings for the KMS plugins. `settleHolders` restarts those pods and updates those settings.
 */
const mustSettleHoldersFirst = (of: Rotatable, { pods, stage }: Rotation): boolean =>
  of === kmsPluginAuthority || (pods === 'restart' && stage === 'trust-both');

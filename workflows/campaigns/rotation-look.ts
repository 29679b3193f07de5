import { pluginAuthority } from '../../cluster/certificates/certificate.ts';
import type { Rotatable, Rotation } from '../../cluster/certificates/trust.ts';
import type { RotationActivities, RotationLook, RotationPlace } from '../../activities/contracts/campaigns.ts';

/** Ports of the campaign that rotates a CA. The simulator replaces them. */
export interface RotationCampaign {
  activities: RotationActivities;
  /** Wakes the entity, because the wanted state has changed. */
  wake: (because: string) => Promise<void>;
}

/** Checks the present stage, and enters the next one if it is complete. */
export async function lookAtRotation(
  place: RotationPlace,
  { activities, wake }: RotationCampaign,
): Promise<RotationLook> {
  const seen = await activities.lookAtRotation(place);
  const { rotation, state } = seen;
  if (rotation === undefined || state === 'over') return seen;
  if (state === 'complete') {
    await activities.settleHolders(place);
    await activities.advanceRotation({ ...place, stage: rotation.stage });
    await wake(`${place.of}: ${rotation.stage} is complete`);
  } else if (needsHoldersFirst(place.of, rotation)) {
    await activities.settleHolders(place);
  }
  return seen;
}

/** Whether this stage needs `settleHolders` before it can be complete: pods have to be restarted, or Vault has to trust other CAs. */
const needsHoldersFirst = (of: Rotatable, { pods, stage }: Rotation): boolean =>
  of === pluginAuthority || (pods === 'restart' && stage === 'trust-both');

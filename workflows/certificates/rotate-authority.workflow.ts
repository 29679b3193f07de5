import * as wf from '@temporalio/workflow';
import type { RotationRef, RotationActivities, RotationCheckResult } from '../../activities/contracts/campaigns.ts';
import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { tokenSigner } from '../../cluster/certificates/trust.ts';
import type { Rotation, Rotatable } from '../../cluster/certificates/trust.ts';
import { directRotation, rotationProgress } from '../contracts.ts';
import type { RotateAuthority, RotationProgress } from '../contracts.ts';
import { describeRotation } from '../details.ts';
import { publishProgress, runLongRequest } from '../long-request.ts';
import { secondsUntilNextCheck } from '../polling-intervals.ts';
import { generalActivities, rotationActivities } from '../proxies.ts';
import { wakeEntity } from '../reconcile/wake.ts';

const approvalPause = { seconds: 5, waitsFor: 'approval by another person' };

/** `carried` is set when the workflow continues as new. It holds the new issuer's name (`to`) and the progress so far. */
export type RotateAuthorityInput = RotateAuthority & { carried?: { to: string; progress: RotationProgress } };

/**
 * Rotates a CA stage by stage. This workflow advances the stages, and the cluster's operations change the nodes. A stage begins when the
 * previous stage is complete everywhere. If a temporary problem occurs (Vault is sealed, a node is down), the workflow reports it and
 * waits. Started by `cke-client certificates rotate-ca`, with the workflow id `cluster/<name>/rotate/<authority>`. Cancelling the workflow
 * leaves the cluster in the current stage.
 */
export async function rotateAuthority({ carried, ...input }: RotateAuthorityInput): Promise<RotationProgress> {
  const { cluster, of, wish } = input;
  const ref = { cluster, of };
  const wake = (because: string) => wakeEntity(cluster, because);
  const state: RotationProgress = carried?.progress ?? { stage: 'beginning', missing: [], more: 0 };
  // `to` names the new issuer, and must be unique: container specs refer to issuers by name, so a reused name would leave them unchanged.
  const to = carried?.to ?? `${of === tokenSigner ? 'key' : 'root'}-${wf.uuid4().slice(0, 8)}`;
  const report = publishProgress(rotationProgress, state, () => describeRotation(ref, state));
  const reportWait = (because: string) => report({ missing: [because], more: 0 });
  let updateCount = 0;
  wf.setHandler(directRotation, async (instructions) => {
    report(progressOfRotation(await rotationActivities.directRotation({ ...ref, ...instructions })));
    updateCount += 1;
    return state;
  });
  const isApproved = approvalCheck({ ...ref, to, by: wish.by }, reportWait);
  await runLongRequest({
    isRecorded: state.stage !== 'beginning',
    async record() {
      if (wf.patched('another person approves rotations') && !(await isApproved())) return approvalPause;
      report(progressOfRotation(await rotationActivities.beginRotation({ ...ref, ...wish, to })));
      await wake(`${wish.by} rotates ${of}`);
      return 'done';
    },
    async check() {
      const startedAt = Date.now();
      const result = await lookAtRotation(ref, { activities: rotationActivities, wake });
      if (result.state === 'over') return 'done';
      const { rotation, missing, more } = result;
      report({ ...(rotation && progressOfRotation(rotation)), missing, more });
      // The pause grows with the check's duration, which reflects the cluster's size.
      return { seconds: result.state === 'complete' ? 0 : secondsUntilNextCheck(Date.now() - startedAt) };
    },
    reportFailure: reportWait,
    nextRun: () => wf.continueAsNew<typeof rotateAuthority>({ ...input, carried: { to, progress: state } }),
    instructionCount: () => updateCount,
  });
  report({ stage: 'done', missing: [], more: 0 });
  return state;
}

/**
 * Returns a function that checks whether another person has approved the rotation, if the declaration requires approval. The first
 * refusal wakes the cluster's workflow, which asks for the approval. Once the rotation is approved, no further activity runs.
 */
function approvalCheck(
  request: RotationRef & { to: string; by: string },
  reportWait: (because: string) => void,
): () => Promise<boolean> {
  let approval: 'not asked for' | 'asked for' | 'given' = 'not asked for';
  return async () => {
    const missing = approval === 'given' ? undefined : await generalActivities.missingForRotation(request);
    if (missing === undefined) {
      approval = 'given';
      return true;
    }
    reportWait(missing);
    if (approval === 'not asked for') await wakeEntity(request.cluster, `${request.by} wants to rotate ${request.of}`);
    approval = 'asked for';
    return false;
  };
}

function progressOfRotation({ stage, from, to, direction }: Rotation): Partial<RotationProgress> {
  return { stage, from, to, direction, missing: [], more: 0 };
}

/** The external calls that a CA rotation makes. The simulator replaces these calls. */
interface RotationCampaignDeps {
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

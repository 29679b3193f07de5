import * as wf from '@temporalio/workflow';
import type { RotationRef } from '../activities/contracts/campaigns.ts';
import { tokenSigner, type Rotation } from '../cluster/certificates/trust.ts';
import { lookAtRotation } from './campaigns/rotation-check.ts';
import { directRotation, rotationProgress } from './contracts.ts';
import type { RotateAuthority, RotationProgress } from './contracts.ts';
import { describeRotation } from './details.ts';
import { complaintOfFailure } from './failures.ts';
import { generalActivities, rotationActivities } from './proxies.ts';
import { secondsUntilNextCheck } from './polling-intervals.ts';
import { wakeEntity } from './wake.ts';
import { showDetails } from './show-details.ts';

const pauseSeconds = 5;

/** Number of checks before the workflow continues as new, which keeps its history short. */
const checksPerRun = 200;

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
  let updateCount = 0;
  const reportProgress = (next: Partial<RotationProgress>) => {
    Object.assign(state, next);
    showDetails(describeRotation(ref, state));
  };
  wf.setHandler(rotationProgress, () => state);
  wf.setHandler(directRotation, async (instructions) => {
    reportProgress(progressOfRotation(await rotationActivities.directRotation({ ...ref, ...instructions })));
    updateCount += 1;
    return state;
  });
  reportProgress({});
  if (state.stage === 'beginning') {
    if (
      wf.patched('another person approves rotations') &&
      !(await waitForApproval({ ...ref, to, by: wish.by }, reportProgress))
    )
      return wf.continueAsNew<typeof rotateAuthority>({ ...input, carried: { to, progress: state } });
    const begin = () => rotationActivities.beginRotation({ ...ref, ...wish, to });
    reportProgress(
      progressOfRotation(await retryUntilDone(begin, (because) => reportProgress({ missing: [because], more: 0 }))),
    );
    await wakeEntity(cluster, `${wish.by} rotates ${of}`);
  }
  for (let checks = 0; checks < checksPerRun; checks += 1) {
    const startedAt = Date.now();
    const result = await tryOrReport(
      () => lookAtRotation(ref, { activities: rotationActivities, wake }),
      (because) => reportProgress({ missing: [because], more: 0 }),
    );
    if (result?.state === 'over') {
      reportProgress({ stage: 'done', missing: [], more: 0 });
      return state;
    }
    if (result)
      reportProgress({
        ...(result.rotation && progressOfRotation(result.rotation)),
        missing: result.missing,
        more: result.more,
      });
    const updatesBeforePause = updateCount;
    // The pause grows with the check's duration, which reflects the cluster's size. After a failed check, the pause is fixed.
    const pause = result ? secondsUntilNextCheck(Date.now() - startedAt) : pauseSeconds;
    if (result?.state !== 'complete')
      await wf.condition(() => updateCount > updatesBeforePause, pause * 1000, {
        summary: 'waiting for reconciliation',
      });
  }
  await wf.condition(wf.allHandlersFinished);
  return wf.continueAsNew<typeof rotateAuthority>({ ...input, carried: { to, progress: state } });
}

/**
 * Waits until another person approves the rotation, if the declaration requires approval. Returns false if the workflow's history has
 * become long; the caller must then continue as new.
 */
async function waitForApproval(
  request: RotationRef & { to: string; by: string },
  reportProgress: (next: Partial<RotationProgress>) => void,
): Promise<boolean> {
  for (let checks = 0; checks < checksPerRun; checks += 1) {
    const missing = await generalActivities.missingForRotation(request);
    if (missing === undefined) return true;
    reportProgress({ missing: [missing], more: 0 });
    if (checks === 0) await wakeEntity(request.cluster, `${request.by} wants to rotate ${request.of}`);
    await wf.sleep(pauseSeconds * 1000, { summary: 'waiting for approval by another person' });
  }
  return false;
}

function progressOfRotation({ stage, from, to, direction }: Rotation): Partial<RotationProgress> {
  return { stage, from, to, direction, missing: [], more: 0 };
}

/** Runs `action`. A failure is reported instead of thrown, so the rotation keeps running and the next check tries again. */
async function tryOrReport<T>(
  action: () => Promise<T>,
  reportFailure: (because: string) => void,
): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
    const { message, fix } = complaintOfFailure(error);
    reportFailure(fix === undefined ? message : `${message} (${fix})`);
    return undefined;
  }
}

/** Retries `action` until it succeeds or fails with a non-retryable error. */
async function retryUntilDone<T>(action: () => Promise<T>, reportFailure: (because: string) => void): Promise<T> {
  for (;;) {
    try {
      return await action();
    } catch (error) {
      if (wf.CancellationScope.current().consideredCancelled) throw error;
      const { message, remedy } = complaintOfFailure(error);
      if (remedy === 'never') throw error;
      reportFailure(message);
      await wf.sleep(pauseSeconds * 1000, { summary: 'the rotation can’t begin yet' });
    }
  }
}

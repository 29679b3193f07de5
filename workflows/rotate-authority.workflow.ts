import * as wf from '@temporalio/workflow';
import type { RotationPlace } from '../activities/contracts/campaigns.ts';
import { tokenSigner, type Rotation } from '../cluster/certificates/trust.ts';
import { lookAtRotation } from './campaigns/rotation-look.ts';
import { directRotation, rotationProgress } from './contracts.ts';
import type { RotateAuthority, RotationProgress } from './contracts.ts';
import { describeRotation } from './details.ts';
import { complaintOfFailure } from './failures.ts';
import { lookingActivities, rotationActivities } from './proxies.ts';
import { pauseAfterCheck } from './patience.ts';
import { wakeEntity } from './wake.ts';
import { showDetails } from './show-details.ts';

const pauseSeconds = 5;

/** Number of checks before the workflow continues as new, which keeps its history short. */
const looksPerRun = 200;

export type RotateAuthorityInput = RotateAuthority & { carried?: { to: string; progress: RotationProgress } };

/**
 * Campaign that rotates a CA stage by stage; reconcile does the work. Each stage is entered when the one before is complete everywhere.
 * Temporary obstacles (Vault is sealed, a node is down) are reported and waited for. Started by `cke-client certificates rotate-ca`, id
 * `cluster/<name>/rotate/<authority>`. Cancelling it leaves the cluster in its stage.
 */
export async function rotateAuthority({ carried, ...input }: RotateAuthorityInput): Promise<RotationProgress> {
  const { cluster, of, wish } = input;
  const place = { cluster, of };
  const wake = (because: string) => wakeEntity(cluster, because);
  const state: RotationProgress = carried?.progress ?? { stage: 'beginning', missing: [], more: 0 };
  // A new name each time, since specs refer to issuers by name.
  const to = carried?.to ?? `${of === tokenSigner ? 'key' : 'root'}-${wf.uuid4().slice(0, 8)}`;
  let wishes = 0;
  const tell = (next: Partial<RotationProgress>) => {
    Object.assign(state, next);
    showDetails(describeRotation(place, state));
  };
  wf.setHandler(rotationProgress, () => state);
  wf.setHandler(directRotation, async (said) => {
    tell(fromRotation(await rotationActivities.directRotation({ ...place, ...said })));
    wishes += 1;
    return state;
  });
  tell({});
  if (state.stage === 'beginning') {
    if (wf.patched('another person approves rotations') && !(await isApproved({ ...place, to, by: wish.by }, tell)))
      return wf.continueAsNew<typeof rotateAuthority>({ ...input, carried: { to, progress: state } });
    const begin = () => rotationActivities.beginRotation({ ...place, ...wish, to });
    tell(fromRotation(await whenPossible(begin, (because) => tell({ missing: [because], more: 0 }))));
    await wakeEntity(cluster, `${wish.by} rotates ${of}`);
  }
  for (let looks = 0; looks < looksPerRun; looks += 1) {
    const began = Date.now();
    const seen = await tried(
      () => lookAtRotation(place, { activities: rotationActivities, wake }),
      (because) => tell({ missing: [because], more: 0 }),
    );
    if (seen?.state === 'over') {
      tell({ stage: 'done', missing: [], more: 0 });
      return state;
    }
    if (seen) tell({ ...(seen.rotation && fromRotation(seen.rotation)), missing: seen.missing, more: seen.more });
    const heard = wishes;
    // The duration of a failed check says nothing about the cluster's size, so a fixed pause follows.
    const pause = seen ? pauseAfterCheck(Date.now() - began) : pauseSeconds;
    if (seen?.state !== 'complete')
      await wf.condition(() => wishes > heard, pause * 1000, { summary: 'reconcile is at work' });
  }
  await wf.condition(wf.allHandlersFinished);
  return wf.continueAsNew<typeof rotateAuthority>({ ...input, carried: { to, progress: state } });
}

/**
 * Waits for the approval of another person, if the declaration demands one. False when the history is long, and a new run has to continue.
 */
async function isApproved(
  wanted: RotationPlace & { to: string; by: string },
  tell: (next: Partial<RotationProgress>) => void,
): Promise<boolean> {
  for (let looks = 0; looks < looksPerRun; looks += 1) {
    const missing = await lookingActivities.missingForRotation(wanted);
    if (missing === undefined) return true;
    tell({ missing: [missing], more: 0 });
    if (looks === 0) await wakeEntity(wanted.cluster, `${wanted.by} wants to rotate ${wanted.of}`);
    await wf.sleep(pauseSeconds * 1000, { summary: 'another person has to approve it' });
  }
  return false;
}

function fromRotation({ stage, from, to, direction }: Rotation): Partial<RotationProgress> {
  return { stage, from, to, direction, missing: [], more: 0 };
}

/** Reports a failure instead of throwing it, so that the next check tries again. No obstacle ends a rotation. */
async function tried<T>(act: () => Promise<T>, say: (because: string) => void): Promise<T | undefined> {
  try {
    return await act();
  } catch (error) {
    if (wf.CancellationScope.current().consideredCancelled) throw error;
    const { message, fix } = complaintOfFailure(error);
    say(fix === undefined ? message : `${message} (${fix})`);
    return undefined;
  }
}

/** Retries `act` until it succeeds or is refused for good. */
async function whenPossible<T>(act: () => Promise<T>, say: (because: string) => void): Promise<T> {
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (wf.CancellationScope.current().consideredCancelled) throw error;
      const { message, remedy } = complaintOfFailure(error);
      if (remedy === 'never') throw error;
      say(message);
      await wf.sleep(pauseSeconds * 1000, { summary: 'it can’t begin yet' });
    }
  }
}

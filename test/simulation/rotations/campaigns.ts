import { CkeError } from '../../../cluster/errors.ts';
import type { Rotatable } from '../../../cluster/certificates/trust.ts';
import { checkKeyChange } from '../../../workflows/encryption/key-change-check.ts';
import { lookAtRotation } from '../../../workflows/certificates/rotate-authority.workflow.ts';
import type { Run } from '../calls/calls.ts';
import { logTrace } from '../model/world.ts';
import type { Simulation } from '../simulation.ts';
import { modelCampaignActivities, type CampaignActivities } from './activities.ts';
import type { RotationState } from './rotation-state.ts';

/** A running CA rotation or key change. Its progress survives the death of a Temporal worker. */
export interface Campaign {
  /** What is rotated. `secrets` stands for the key that encrypts Secrets. */
  of: Rotatable | 'secrets';
  /** The current activity attempt. Undefined while no activity is running. */
  run: Run | undefined;
  /** Kills the Temporal worker, and with it the current activity attempt. */
  crash(): void;
}

export interface Campaigns {
  /** The campaigns that are still running. */
  open: Set<Campaign>;
  /** Returns undefined if the campaign is already running, just as Temporal refuses a second workflow with the same id. */
  start(of: Campaign['of']): Campaign | undefined;
  crash(): void;
}

const pauseSeconds = 2;

/** How many times an activity is attempted before its failure reaches the campaign (workflows/proxies.ts). */
const maxAttempts = 3;

export function createCampaigns(simulation: Simulation, rotationState: RotationState): Campaigns {
  const open = new Set<Campaign>();
  let campaignNumber = 1;
  return {
    open,
    start: (of) => {
      if ([...open].some((one) => one.of === of)) return undefined;
      const campaign: Campaign = { of, run: undefined, crash: () => undefined };
      open.add(campaign);
      campaignNumber += 1;
      logTrace(simulation.world, `campaign: ${of}`);
      void runCampaign({ simulation, rotationState, campaign }, campaignNumber).then((outcome) => {
        open.delete(campaign);
        logTrace(simulation.world, `campaign of ${of} ends: ${outcome}`);
      });
      return campaign;
    },
    crash: () => {
      for (const campaign of open) campaign.crash();
    },
  };
}

interface CampaignContext {
  simulation: Simulation;
  rotationState: RotationState;
  campaign: Campaign;
}

async function runCampaign(context: CampaignContext, campaignNumber: number): Promise<string> {
  const { of } = context.campaign;
  try {
    return await (of === 'secrets' ? changeKey(context) : rotate(context, of, `to-${campaignNumber}`));
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
    return error.message;
  }
}

/** Mirrors the loop of workflows/certificates/rotate-authority.workflow.ts. */
async function rotate(context: CampaignContext, of: Rotatable, to: string): Promise<string> {
  const { simulation } = context;
  const activities = durableActivities(context);
  const target = { cluster: 'model', of };
  await retryUntilDone(context, () => activities.beginRotation({ ...target, by: 'ann', without: [], to }));
  for (;;) {
    const seen = await tryAndRecordFailure(context, () =>
      lookAtRotation(target, { activities, wake: async () => undefined }),
    );
    if (seen?.state === 'over') return 'done';
    for (const because of seen?.missing ?? []) context.rotationState.visibleTexts.push(because);
    if (seen?.state !== 'complete') await simulation.calls.sleep(pauseSeconds);
  }
}

/** Mirrors the loop of workflows/encryption/secrets-key.workflow.ts. */
async function changeKey(context: CampaignContext): Promise<string> {
  const { simulation, rotationState } = context;
  const activities = durableActivities(context);
  await retryUntilDone(context, () => activities.beginKeyChange({ cluster: 'model', by: 'ann' }));
  for (let stage = 'adding'; ;) {
    const reportProgress = (next: { stage?: string; because: string }) => {
      stage = next.stage ?? stage;
      rotationState.visibleTexts.push(next.because);
    };
    await tryAndRecordFailure(context, () =>
      checkKeyChange('model', { activities, reportProgress, wake: async () => undefined }),
    );
    if (stage === 'done') return stage;
    await simulation.calls.sleep(pauseSeconds);
  }
}

/** Retries a campaign's first activity until it succeeds. A permanent refusal ends the campaign. */
async function retryUntilDone<T>(context: CampaignContext, act: () => Promise<T>): Promise<void> {
  for (let done = false; !done;) {
    const throwIfPermanent = (error: CkeError) => {
      if (error.complaint.remedy === 'never') throw error;
    };
    done = (await tryAndRecordFailure(context, async () => (await act(), true), throwIfPermanent)) ?? false;
    if (!done) await context.simulation.calls.sleep(pauseSeconds);
  }
}

/** Records a failure instead of throwing it. The caller retries on its next iteration. */
async function tryAndRecordFailure<T>(
  { rotationState }: CampaignContext,
  act: () => Promise<T>,
  onError: (error: CkeError) => void = () => undefined,
): Promise<T | undefined> {
  try {
    return await act();
  } catch (error) {
    if (!(error instanceof CkeError)) throw error;
    rotationState.visibleTexts.push(error.message);
    onError(error);
    return undefined;
  }
}

/** Runs activities as Temporal does: if the Temporal worker dies, the attempt is repeated with the same input. */
function durableActivities({ simulation, rotationState, campaign }: CampaignContext): CampaignActivities {
  const attempt = async (name: keyof CampaignActivities, input: unknown): Promise<unknown> => {
    const attemptRun: Run = { epoch: Infinity, state: 'alive' };
    const activity = modelCampaignActivities(simulation, rotationState, attemptRun)[name] as (
      given: unknown,
    ) => Promise<unknown>;
    rotationState.visibleTexts.push(JSON.stringify(input));
    const died = new Promise<'died'>((resolve) => {
      campaign.crash = () => {
        attemptRun.state = 'dead';
        resolve('died');
      };
    });
    campaign.run = attemptRun;
    const ended = await Promise.race([activity(input).then((value) => ({ value })), died]);
    campaign.run = undefined;
    if (ended === 'died') return attempt(name, input);
    rotationState.visibleTexts.push(JSON.stringify(ended.value) ?? '');
    return ended.value;
  };
  const withRetries = async (name: keyof CampaignActivities, input: unknown): Promise<unknown> => {
    for (let attemptNumber = 1; ; attemptNumber += 1) {
      try {
        return await attempt(name, input);
      } catch (error) {
        const isFinal =
          !(error instanceof CkeError) || error.complaint.remedy === 'never' || attemptNumber >= maxAttempts;
        if (isFinal) throw error;
        await simulation.calls.sleep(1);
      }
    }
  };
  return new Proxy({} as CampaignActivities, {
    get: (_none, name) => (input: unknown) => withRetries(name as keyof CampaignActivities, input),
  });
}

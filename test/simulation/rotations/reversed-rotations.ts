import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { openRotations, rotatables, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { newestDeclaration, recordViolation } from '../model/world.ts';
import { startOperation } from '../operation.ts';
import { crash, finishCall, settle, tick } from '../simulation.ts';
import type { SpecCache } from '../spec-cache.ts';
import { modelCampaignActivities } from './activities.ts';
import { createScene, type RotationScene } from './scene.ts';

/** A rotation that is reversed at a moment that random schedules hit too rarely. */
export interface ReversedRotation {
  /** The CA or key that is rotated. */
  of: Rotatable;
  /** When to reverse: during the first call that installs reissued files, or after that call and a crash of the manager. */
  while: 'reissued files are being installed' | 'reissued files are installed and the manager has crashed';
}

/**
 * Skips the webhook CA, because the model has no user-defined Kubernetes objects. Skips the KMS plugin's CA, because only random
 * schedules use the plugin.
 */
const scriptedRotatables = rotatables.filter((of) => of !== 'kubernetes-webhook' && of !== kmsPluginAuthority);

export const reversedRotations: ReversedRotation[] = scriptedRotatables.flatMap((of) => [
  { of, while: 'reissued files are being installed' },
  { of, while: 'reissued files are installed and the manager has crashed' },
]);

/** The rotation must end within this many simulated seconds. */
const maxRotationSeconds = 900;

/** Plays the scenario to its end, or until a property is violated. */
export async function playReversedRotation(scenario: ReversedRotation, specCache: SpecCache): Promise<RotationScene> {
  const shape = { controlPlanes: 3, workers: 1, spares: 0, spareControlPlanes: 0 };
  const scene = await createScene({ shape, seed: 1, specCache });
  const { simulation, campaigns } = scene;
  const { world } = simulation;
  const deadline = world.now + maxRotationSeconds;
  campaigns.start(scenario.of);
  await settle(simulation);
  for (let reversal: 'not yet' | 'requested' = 'not yet'; campaigns.open.size > 0 && world.violations.length === 0;) {
    if (world.now > deadline)
      recordViolation(world, 'P13', `the rotation of ${scenario.of} has not ended after ${maxRotationSeconds} s`);
    if (simulation.run === undefined) await startNextOperation(scene);
    const [next] = simulation.calls.pending;
    const shouldReverse = reversal === 'not yet' && next?.what.startsWith('install the files') && isReissuing(scene);
    const keepsCallPending = shouldReverse && scenario.while === 'reissued files are being installed';
    if (next === undefined) tick(simulation);
    else if (!keepsCallPending) finishCall(world, next, 'done');
    await settle(simulation);
    if (!shouldReverse) continue;
    reversal = 'requested';
    if (!keepsCallPending) crashAndDropCalls(scene);
    await reverseRotationAndWait(scene, scenario.of);
  }
  return scene;
}

async function startNextOperation({ simulation }: RotationScene): Promise<void> {
  tick(simulation);
  startOperation(simulation);
  await settle(simulation);
}

const isReissuing = ({ simulation }: RotationScene): boolean =>
  openRotations(newestDeclaration(simulation.world).trust)[0]?.rotation.stage === 'reissue';

/** The manager dies, and none of its pending calls is sent. */
function crashAndDropCalls({ simulation }: RotationScene): void {
  crash(simulation);
  for (const call of simulation.calls.pending.filter(({ run }) => run.state === 'dead'))
    finishCall(simulation.world, call, 'not sent');
}

/** Reverses the rotation, and gives the campaign time to notice and react before anything else happens. */
async function reverseRotationAndWait({ simulation, rotationState }: RotationScene, of: Rotatable): Promise<void> {
  // The epoch Infinity marks calls that belong to no operation: this request, and the calls of the campaign.
  const activities = modelCampaignActivities(simulation, rotationState, { epoch: Infinity, state: 'alive' });
  const reversal = activities.directRotation({ cluster: 'model', of, by: 'ann', without: [], turn: 'back' });
  for (let iteration = 0; iteration < 8; iteration += 1) {
    await settle(simulation);
    for (const call of simulation.calls.pending.filter(({ run }) => run.epoch === Infinity))
      finishCall(simulation.world, call, 'done');
    if (iteration > 0) tick(simulation);
  }
  await reversal;
}

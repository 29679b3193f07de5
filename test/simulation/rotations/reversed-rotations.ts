import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { openRotations, rotatables, type Rotatable } from '../../../cluster/certificates/trust.ts';
import type { SpecCache } from '../spec-cache.ts';
import { latest, violate } from '../model/world.ts';
import { crash, finish, settle, startOperation, tick } from '../simulation.ts';
import { modelCampaignActivities } from './activities.ts';
import { createScene, type RotationScene } from './scene.ts';

/** A rotation that is reversed at a moment that random schedules hit too rarely. */
export interface ReversedRotation {
  of: Rotatable;
  while: 'the first new files are on their way' | 'the first new files are there, and the manager dies';
}

/** Skips the webhook CA, because the model has no user objects, and the KMS plugin's CA, because only random schedules use the plugin. */
const scriptedRotatables = rotatables.filter((of) => of !== 'kubernetes-webhook' && of !== kmsPluginAuthority);

export const reversedRotations: ReversedRotation[] = scriptedRotatables.flatMap((of) => [
  { of, while: 'the first new files are on their way' },
  { of, while: 'the first new files are there, and the manager dies' },
]);

/** The rotation must end within this many simulated seconds. */
const longest = 900;

/** Plays the scenario to its end, or until a property is violated. */
export async function playReversedRotation(story: ReversedRotation, memory: SpecCache): Promise<RotationScene> {
  const shape = { controlPlanes: 3, workers: 1, spares: 0, spareMasters: 0 };
  const scene = await createScene({ shape, seed: 1, memory });
  const { simulation, campaigns } = scene;
  const { world } = simulation;
  const deadline = world.now + longest;
  campaigns.start(story.of);
  await settle(simulation);
  for (let turned: 'not yet' | 'back' = 'not yet'; campaigns.open.size > 0 && world.violations.length === 0;) {
    if (world.now > deadline) violate(world, 'P13', `the rotation of ${story.of} has not ended after ${longest} s`);
    if (simulation.run === undefined) await begin(scene);
    const [next] = simulation.calls.pending;
    const isMoment = turned === 'not yet' && next?.what.startsWith('install the files') && isReissuing(scene);
    const stays = isMoment && story.while === 'the first new files are on their way';
    if (next === undefined) tick(simulation);
    else if (!stays) finish(world, next, 'done');
    await settle(simulation);
    if (!isMoment) continue;
    turned = 'back';
    if (!stays) crashAndDropCalls(scene);
    await reverseRotationAndWait(scene, story.of);
  }
  return scene;
}

async function begin({ simulation }: RotationScene): Promise<void> {
  tick(simulation);
  startOperation(simulation);
  await settle(simulation);
}

const isReissuing = ({ simulation }: RotationScene): boolean =>
  openRotations(latest(simulation.world).trust)[0]?.rotation.stage === 'reissue';

/** The manager dies, and none of its pending calls is sent. */
function crashAndDropCalls({ simulation }: RotationScene): void {
  crash(simulation);
  for (const call of simulation.calls.pending.filter(({ run }) => run.state === 'dead'))
    finish(simulation.world, call, 'not sent');
}

/** Reverses the rotation, and gives the campaign time to notice and react before anything else happens. */
async function reverseRotationAndWait({ simulation, truth }: RotationScene, of: Rotatable): Promise<void> {
  const person = modelCampaignActivities(simulation, truth, { epoch: Infinity, state: 'alive' });
  const said = person.directRotation({ cluster: 'model', of, by: 'ann', without: [], turn: 'back' });
  for (let look = 0; look < 8; look += 1) {
    await settle(simulation);
    for (const call of simulation.calls.pending.filter(({ run }) => run.epoch === Infinity))
      finish(simulation.world, call, 'done');
    if (look > 0) tick(simulation);
  }
  await said;
}

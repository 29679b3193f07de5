import { rotatables } from '../../../cluster/certificates/trust.ts';
import { kmsServerCipher } from '../../../cluster/encryption/cipher.ts';
import { apiServerCiphers } from '../../../cluster/encryption/key-change.ts';
import { endFaults } from '../events/events.ts';
import { lostMembers } from '../events/faults.ts';
import type { FleetShape } from '../model/fleet.ts';
import { newestDeclaration, seededRandom, recordViolation, type World } from '../model/world.ts';
import { startOperation } from '../operation.ts';
import { whyNotConverged } from '../properties/plan-properties.ts';
import type { ScheduleResult } from '../run-schedule.ts';
import { pick } from '../schedules.ts';
import { finishCall, settle, tick } from '../simulation.ts';
import type { SpecCache } from '../spec-cache.ts';
import { whyOldKeysRemain } from './decryption.ts';
import { playRotationEvent, vaultForKmsPlugins } from './events.ts';
import { createScene, type RotationScene } from './scene.ts';
import { checkSecrecy } from './secrecy.ts';
import { whyOldIssuersRemain } from './trust.ts';

const shapes: FleetShape[] = [
  { controlPlanes: 3, workers: 1, spares: 1, spareControlPlanes: 1 },
  { controlPlanes: 1, workers: 1, spares: 1, spareControlPlanes: 2 },
  { controlPlanes: 3, workers: 0, spares: 1, spareControlPlanes: 2 },
];

/** Once faults have ended, everything in progress must finish within this many simulated seconds. */
const convergenceSeconds = 900;

/**
 * A schedule's entries are integers below this limit. `entry % 48` selects the kind of event, and `entry / 48` is the event's parameter.
 * For an event of the kind `ordinary`, the parameter is decoded like an entry of a schedule without rotations.
 */
const entryLimit = 48 * 24 * 4096;

export function rotationScheduleOf(seed: number, length: number): number[] {
  const random = seededRandom(seed);
  return [seed, ...Array.from({ length }, () => Math.floor(random() * entryLimit))];
}

interface RotationScheduleInput {
  schedule: readonly number[];
  specCache: SpecCache;
}

/** Plays one schedule of faults and operator actions during CA and key rotations, then ends the faults and waits for convergence. */
export async function runRotationSchedule({ schedule, specCache }: RotationScheduleInput): Promise<ScheduleResult> {
  const [seed = 0, ...entries] = schedule;
  const shape = pick(shapes, seed);
  const scene = await createScene({ shape, seed, specCache });
  const { world } = scene.simulation;
  await new Promise((resolve) => setImmediate(resolve));
  const firstRotations = [...rotatables, 'secrets', 'secrets', 'secrets'] as const;
  // Shift by one after each pass through the list, so that every rotation meets every shape and every mix of events.
  scene.campaigns.start(pick(firstRotations, seed + Math.floor(seed / firstRotations.length)));
  for (const entry of entries) {
    await playRotationEvent(scene, shape, entry);
    await settle(scene.simulation);
    if (world.violations.length > 0) break;
  }
  if (world.violations.length === 0) await converge(scene);
  checkSecrecy(scene);
  return { violations: world.violations, trace: world.trace, seconds: world.now };
}

async function converge(scene: RotationScene): Promise<void> {
  const { simulation, campaigns } = scene;
  const { world, specCache } = simulation;
  endFaults(simulation);
  // Skip the convergence check if an etcd member has lost its data: these schedules have no operator who would restore the data.
  if (lostMembers(world).length > 0) return;
  const deadline = world.now + convergenceSeconds;
  while (campaigns.open.size > 0 || whyNotConverged(world, specCache) !== undefined || simulation.run !== undefined) {
    redeclareKmsPluginIfNeeded(world);
    if (simulation.run === undefined) {
      tick(simulation);
      startOperation(simulation);
      await settle(simulation);
    }
    const [call] = simulation.calls.pending;
    if (call) finishCall(world, call, 'done');
    else tick(simulation);
    await settle(simulation);
    if (world.violations.length > 0) return;
    if (world.now > deadline)
      return recordViolation(
        world,
        'P13',
        `not converged ${convergenceSeconds} s after the last fault: ${describeNonConvergence(scene)}`,
      );
  }
  const leftover = whyOldIssuersRemain(world) ?? whyOldKeysRemain(world, scene.rotationState);
  if (leftover !== undefined) recordViolation(world, 'C-01', `all campaigns have ended, but ${leftover}`);
}

/** Declares the KMS plugin again if it was removed while API servers still need it. A real operator is told to do this by a blocker. */
function redeclareKmsPluginIfNeeded(world: World): void {
  const { encryption } = world.records;
  if (newestDeclaration(world).secrets_encryption?.provider === 'kms') return;
  if (encryption === undefined || !apiServerCiphers(encryption).includes(kmsServerCipher)) return;
  world.declarations.push({
    ...newestDeclaration(world),
    secrets_encryption: { provider: 'kms', vault: vaultForKmsPlugins },
  });
}

function describeNonConvergence({ campaigns, simulation, rotationState }: RotationScene): string {
  const open = [...campaigns.open].map(({ of }) => of).join();
  const { world, specCache, lastReport } = simulation;
  const reasons = [...(lastReport?.blockers ?? []), ...(lastReport?.waits ?? [])].map(({ because }) => because);
  return `${open}: ${rotationState.visibleTexts.at(-1)}; ${whyNotConverged(world, specCache)}; ${reasons.join('; ')}`;
}

import { converge } from './converge.ts';
import { playEvent } from './events/events.ts';
import { fleetOf } from './fleets.ts';
import type { SpecCache } from './spec-cache.ts';
import { convergedWorld, freshWorld } from './model/create-world.ts';
import type { Violation, World } from './model/world.ts';
import { createSimulation, settle } from './simulation.ts';
import { eventProfileOf } from './events/event-profiles.ts';

export interface ScheduleResult {
  violations: Violation[];
  trace: string[];
  /** The simulated time at the end of the schedule, in seconds. */
  seconds: number;
}

interface ScheduleInput {
  /** The first number chooses the fleet and seeds the random generator. Each later number encodes one event. */
  schedule: readonly number[];
  specCache: SpecCache;
}

/** Plays one schedule of faults against the model, then lets the faults end and waits for the fleet to converge. */
export async function runSchedule({ schedule, specCache }: ScheduleInput): Promise<ScheduleResult> {
  const [seed = 0, ...entries] = schedule;
  const { shape, from } = fleetOf(seed);
  const createWorld = from === 'fresh' ? freshWorld : convergedWorld;
  const world = createWorld({ shape, seed, specCache });
  const simulation = createSimulation({ world, specCache });
  const scene = { simulation, shape, profile: eventProfileOf(seed) };
  // A schedule never waits for real I/O, so yield here to let the event loop run.
  await new Promise((resolve) => setImmediate(resolve));
  for (const entry of entries) {
    await playEvent(scene, entry);
    await settle(simulation);
    if (world.violations.length > 0) break;
  }
  if (world.violations.length === 0) await converge(simulation, scene.profile.operatorBehaviour);
  return { violations: world.violations, trace: world.trace, seconds: world.now };
}

export type { World };

import { createSpecCache, type SpecCache } from './spec-cache.ts';
import { shrink } from './schedules.ts';
import { simulationKinds, type SimulationKind } from './simulation-kinds.ts';

/** A range of seeds, starting at `from`. Each seed yields one schedule. */
export interface Seeds {
  from: number;
  count: number;
  /** The number of entries in each schedule. */
  length: number;
  /** What the schedules simulate: changes to a cluster's nodes, or rotations of its certificates and keys. */
  about: SimulationKind;
}

/** A schedule that violates a property, with the command that replays the shortest failing version of it. */
export interface Finding {
  seed: number;
  /** The id of the violated property. */
  property: string;
  because: string;
  replay: string;
}

/** The result of one schedule. `seconds` is simulated time. */
export interface PlayedSeed {
  seconds: number;
  finding?: Finding;
}

/** Plays the schedules one after the other. */
export async function* playSeeds({ from, count, length, about }: Seeds): AsyncGenerator<PlayedSeed> {
  const specCache = createSpecCache();
  const { scheduleOf, run } = simulationKinds[about];
  for (let seed = from; seed < from + count; seed += 1) {
    const schedule = scheduleOf(seed, length);
    const { seconds, violations } = await run({ schedule, specCache });
    const [violation] = violations;
    if (violation === undefined) yield { seconds };
    else
      yield {
        seconds,
        finding: {
          seed,
          ...violation,
          replay: await shortestReplayCommand({ specCache, schedule, property: violation.property, about }),
        },
      };
  }
}

interface FailingSchedule {
  specCache: SpecCache;
  schedule: number[];
  property: string;
  about: SimulationKind;
}

async function shortestReplayCommand({ specCache, schedule, property, about }: FailingSchedule): Promise<string> {
  const shorter = await shrink(schedule, async (part) => {
    const { violations } = await simulationKinds[about].run({ schedule: part, specCache });
    return violations[0]?.property === property;
  });
  return replayCommand(shorter, about);
}

export const replayCommand = (schedule: readonly number[], about: SimulationKind): string =>
  `npm run simulate -- ${simulationKinds[about].option}--replay ${schedule.join(',')}`;

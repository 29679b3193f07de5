import { isUpgradeSeed } from '../fleets.ts';
import { createSpecCache } from '../spec-cache.ts';
import { rotationScheduleOf, runRotationSchedule } from '../rotations/run-rotation-schedule.ts';
import { playReversedRotation, reversedRotations } from '../rotations/reversed-rotations.ts';
import { regressions } from '../regressions.ts';
import { runSchedule } from '../run-schedule.ts';
import { scheduleOf } from '../schedules.ts';
import { brokenDirectoryRules } from '../small-states/directories.ts';
import { unsafeMembershipCalls } from '../small-states/membership.ts';

/**
 * How the simulation tries to catch a mutant. `in` says where it searches for a violation: in every state of a small etcd cluster, or in
 * up to `most` schedules of faults or of rotations. `from` is the first seed.
 */
export type MutantSearch =
  { in: 'small states' } | { in: 'schedules'; most: number; from: number } | { in: 'rotations'; most: number };

export interface CaughtMutant {
  /** Id of the rule or property that is broken. */
  property: string;
  /** How much work it took to catch the mutant, e.g. `7 schedules`, or the test that caught it. */
  effortOrTest: string;
}

/** The first violation caused by the missing guard, or undefined if none is found. */
export async function findFirstViolation(search: MutantSearch): Promise<CaughtMutant | undefined> {
  switch (search.in) {
    case 'schedules':
      return searchSchedules(search);
    case 'rotations':
      return (await searchReversedRotations()) ?? searchRotationSchedules(search.most);
    case 'small states':
      return (await searchSmallStates()) ?? searchDirectoryStates();
  }
}

async function searchSmallStates(): Promise<CaughtMutant | undefined> {
  const { states, unsafe } = await unsafeMembershipCalls({ enough: 1 });
  const [found] = unsafe;
  return found && { property: found.rule, effortOrTest: `${states} states` };
}

function searchDirectoryStates(): CaughtMutant | undefined {
  const { states, broken } = brokenDirectoryRules();
  const [rule] = broken;
  return rule === undefined ? undefined : { property: rule, effortOrTest: `${states} directory states` };
}

/** Runs the regression seeds first, because random seeds rarely reach the same situations. */
async function searchSchedules({
  most,
  from,
}: Extract<MutantSearch, { in: 'schedules' }>): Promise<CaughtMutant | undefined> {
  const specCache = createSpecCache();
  const regressionSeeds = regressions
    .map(([seed]) => seed)
    .filter((seed) => isUpgradeSeed(seed) === isUpgradeSeed(from));
  const seeds = [...regressionSeeds, ...Array.from({ length: most }, (_, index) => from + index)];
  for (const [scheduleIndex, seed] of seeds.entries()) {
    const { violations } = await runSchedule({ schedule: scheduleOf(seed, 120), specCache });
    const [found] = violations;
    if (found) return { property: found.property, effortOrTest: `${scheduleIndex + 1} schedules` };
  }
  return undefined;
}

/** Runs scripted rotations that are reversed at the worst moment. Random schedules hit that moment too rarely. */
async function searchReversedRotations(): Promise<CaughtMutant | undefined> {
  const specCache = createSpecCache();
  for (const [index, scenario] of reversedRotations.entries()) {
    const { violations } = (await playReversedRotation(scenario, specCache)).simulation.world;
    const [found] = violations;
    if (found) return { property: found.property, effortOrTest: `${index + 1} reversed rotations` };
  }
  return undefined;
}

async function searchRotationSchedules(most: number): Promise<CaughtMutant | undefined> {
  const specCache = createSpecCache();
  for (let seed = 1; seed <= most; seed += 1) {
    const { violations } = await runRotationSchedule({ schedule: rotationScheduleOf(seed, 240), specCache });
    const [found] = violations;
    if (found) return { property: found.property, effortOrTest: `${seed} schedules of rotations` };
  }
  return undefined;
}

import { expect, test } from 'vitest';
import { firstUpgradeSeed } from './fleets.ts';
import { createSpecCache } from './spec-cache.ts';
import { regressions } from './regressions.ts';
import { runSchedule } from './run-schedule.ts';
import { scheduleOf } from './schedules.ts';

/** The seeds are fixed, so this test always plays the same event sequences (schedules). `npm run simulate` tries new ones. */
const maxSchedules = Number(process.env['SIMULATED_SCHEDULES'] ?? 2000);
const chosenSeed = process.env['SIMULATION_SEED'];
const seedRanges: [what: string, firstSeed: number][] =
  chosenSeed === undefined
    ? [
        ['machines and managers fail', 910_000],
        ['versions and roles change, and operators answer approval requests', firstUpgradeSeed + 910_000],
      ]
    : [['from the chosen seed on', Number(chosenSeed)]];

const limitMilliseconds = 30_000;
const scheduleLength = 120;

test.each(regressions)('seed %i no longer shows this bug: %s', async (seed) => {
  const { violations } = await runSchedule({
    schedule: scheduleOf(seed, scheduleLength),
    specCache: createSpecCache(),
  });
  expect(violations).toEqual([]);
});

test.each(seedRanges)(
  '%s: no order of events breaks a rule, and everything converges in the end',
  async (_, firstSeed) => {
    const specCache = createSpecCache();
    const end = performance.now() + limitMilliseconds;
    let scheduleCount = 0;
    for (let seed = firstSeed; seed < firstSeed + maxSchedules && performance.now() < end; seed += 1) {
      const schedule = scheduleOf(seed, scheduleLength);
      const { violations, trace } = await runSchedule({ schedule, specCache });
      const [violation] = violations;
      const replay = `npm run simulate -- --replay ${schedule.join(',')}`;
      expect(violation, `seed ${seed}\n${replay}\n${trace.slice(-60).join('\n')}`).toBeUndefined();
      scheduleCount += 1;
    }
    expect(scheduleCount).toBeGreaterThan(0);
  },
);

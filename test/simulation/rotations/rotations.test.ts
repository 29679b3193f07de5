import { expect, test } from 'vitest';
import { createSpecCache } from '../spec-cache.ts';
import { rotationScheduleOf, runRotationSchedule } from './run-rotation-schedule.ts';

/** The default seeds are fixed, so every run simulates the same events. `npm run simulate -- --about rotations` tries new seeds. */
const firstSeed = Number(process.env['SIMULATION_SEED'] ?? 910_000);
const maxSchedules = Number(process.env['SIMULATED_SCHEDULES'] ?? 60);

const limitMilliseconds = 40_000;
const eventsPerSchedule = 240;

test('despite faults during CA and key rotations, credentials stay trusted, Secrets stay readable, and every rotation ends', async () => {
  const specCache = createSpecCache();
  const end = performance.now() + limitMilliseconds;
  let scheduleCount = 0;
  for (let seed = firstSeed; seed < firstSeed + maxSchedules && performance.now() < end; seed += 1) {
    const schedule = rotationScheduleOf(seed, eventsPerSchedule);
    const { violations, trace } = await runRotationSchedule({ schedule, specCache });
    const replay = `npm run simulate -- --about rotations --replay ${schedule.join(',')}`;
    expect(violations[0], `seed ${seed}\n${replay}\n${trace.slice(-60).join('\n')}`).toBeUndefined();
    scheduleCount += 1;
  }
  expect(scheduleCount).toBeGreaterThan(0);
});

test('a learner that is added during a rotation gets the current files when it is restarted with its final spec', async () => {
  const schedule = rotationScheduleOf(1078, 120);
  expect((await runRotationSchedule({ schedule, specCache: createSpecCache() })).violations).toEqual([]);
});

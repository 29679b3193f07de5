import { type Client, ScheduleAlreadyRunning } from '@temporalio/client';
import { describe, expect, test } from 'vitest';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { ensureInventorySchedule, ensureSchedules } from './schedules.ts';

interface Schedule {
  state: { paused: boolean; note: string };
}

/** Runs `ensure` against a fake Temporal in which every schedule exists with `state`. Returns the state after the update. */
async function stateAfter(ensure: (client: Client) => Promise<void>, state: Schedule['state']) {
  let schedule = { state };
  const client = {
    schedule: {
      create: () => Promise.reject(new ScheduleAlreadyRunning('exists', 'id')),
      getHandle: () => ({
        update: async (change: (before: Schedule) => Schedule) => void (schedule = change(schedule)),
      }),
    },
  };
  await ensure(client as unknown as Client);
  return schedule.state;
}

const declaration = accepted(`${document()}\netcd_backup: {schedule: "0 3 * * *", directory: /var/backups}\n`);

describe.each([
  ['backup', (client: Client) => ensureSchedules(client, declaration), '0 3 * * *'],
  ['inventory', (client: Client) => ensureInventorySchedule(client, { cluster: 'demo', everyMinutes: 15 }), '15'],
])('an update of the %s schedule', (_, ensure, value) => {
  test('puts the new value into the note', async () => {
    const state = await stateAfter(ensure, { paused: false, note: 'the old value' });
    expect(state).toEqual({ paused: false, note: expect.stringContaining(value) });
  });

  test('keeps a pause and its reason', async () => {
    const paused = { paused: true, note: 'the disks are being replaced' };
    expect(await stateAfter(ensure, paused)).toEqual(paused);
  });
});

import { describe, expect, test } from 'vitest';
import { accepted, document, refused } from '../testing/minimal.ts';

const documentWithSchedule = (schedule: string) =>
  document({ backup: `etcd_backup: {schedule: "${schedule}", directory: /var/lib/snapshots}` });

describe('the schedule of backups', () => {
  test.each([
    ['99 99 * * *', /^minute from 0 to 59/],
    ['0 25 * * *', /^hour from 0 to 23/],
    ['0 2 0 * *', /^day of month from 1 to 31/],
    ['0 2 * 13 *', /^month from 1 to 12/],
    ['0 2 * * 8', /^day of week from 0 to 7/],
    ['0,60 2 * * *', /^minute/],
    ['0 20-24 * * *', /^hour/],
    ['0 5-2 * * *', /^hour/],
    ['0 1-2-3 * * *', /^hour/],
    ['*/0 2 * * *', /^minute/],
    ['*/5/5 2 * * *', /^minute/],
    ['0 2 * * fri-sun', /^day of week/],
    ['0 2 * ja *', /^month/],
    ['0 2 * * ', /^day of week/],
    ['0 2 * *', /^five cron fields/],
  ])('%s is refused, because Temporal would refuse it', (schedule, want) => {
    expect(refused(documentWithSchedule(schedule))).toMatchObject([
      { code: 'invalid-schedule', path: '/etcd_backup/schedule', want: expect.stringMatching(want) as unknown },
    ]);
  });

  test.each([
    '30 2 * * *',
    '*/15 0-23/2 1,31 jan-DEC 7',
    '5/10 02 * January,6 sun,mo-Friday',
    '* * * * 5-7',
    '0 2 30 2 *',
  ])('%s is accepted', (schedule) => {
    expect(accepted(documentWithSchedule(schedule)).etcd_backup?.schedule).toBe(schedule);
  });
});

import { expect, test } from 'vitest';
import {
  type Backup,
  type BackupRecord,
  describeBackup,
  keyCountDifferences,
  type Drill,
  withBackup,
  withDrill,
} from './backup.ts';

const backup = (location: string, revision = '10'): Backup => ({
  at: '2026-01-01T00:00:00.000Z',
  clusterId: 'c1',
  revision,
  bytes: 21_400_000,
  place: location,
});

test('a new backup is listed first, deleted backups are no longer listed, and an earlier failure is cleared', () => {
  const before = { kept: [backup('m:/b'), backup('m:/a')], failed: { at: '2026-01-01T00:00:00.000Z', because: 'x' } };
  expect(withBackup(before, { backup: backup('m:/c'), dropped: ['m:/a'] })).toEqual({
    kept: [backup('m:/c'), backup('m:/b')],
  });
});

test('a backup location that is overwritten is listed once', () => {
  const before = { kept: [backup('m:/a', '10')] };
  expect(withBackup(before, { backup: backup('m:/a', '11'), dropped: [] }).kept).toEqual([backup('m:/a', '11')]);
});

test('a backup is described by its revision, size and location', () =>
  expect(describeBackup(backup('m:/a'))).toBe('revision 10, 21.4 MB, m:/a'));

test('an earlier failure stays on record until the backup has been copied to the bucket', () => {
  const failed = { at: '2026-01-01T00:00:00.000Z', because: 'x' };
  const before = { kept: [], failed };
  expect(withBackup(before, { backup: backup('m:/a'), dropped: [], copy: 'to come' })).toHaveProperty('failed', failed);
});

test('the time of the last successful restore drill is kept when later drills are skipped or fail', () => {
  const [day1, day2, day3] = ['2026-01-01T00:00:00Z', '2026-01-02T00:00:00Z', '2026-01-03T00:00:00Z'] as const;
  const passed: Drill = { outcome: 'passed', at: day1, place: 'm:/a', keys: 9 };
  const skipped: Drill = { outcome: 'skipped', at: day2, because: 'no room' };
  const failed: Drill = { outcome: 'failed', at: day3, because: 'other keys' };
  expect(withDrill({ kept: [] }, skipped).drill).toEqual(skipped);
  const after = [passed, skipped, failed].reduce<BackupRecord>(withDrill, { kept: [] });
  expect(after.drill).toEqual({ ...failed, passedAt: day1 });
  expect(withDrill(after, { ...passed, at: day3 }).drill).toEqual({ ...passed, at: day3 });
});

test('each prefix whose key count differs between snapshot and cluster is listed with both counts', () => {
  const wanted = { '/registry/pods/': 5, '/registry/secrets/': 2 };
  expect(keyCountDifferences(wanted, { ...wanted })).toEqual([]);
  expect(keyCountDifferences(wanted, { '/registry/pods/': 3, '/registry/secrets/': 2, '/x/': 1 })).toEqual([
    '/registry/pods/: 3 keys instead of 5',
    '/x/: 1 keys instead of 0',
  ]);
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Backup, BackupRecord } from '../../cluster/backups/backup.ts';
import { locationOfLocalPath } from './snapshot-file.ts';
import { copyToBucket } from './snapshots.ts';
import { startBucketService } from './testing/bucket-service.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-copy-'));
afterAll(() => rmSync(directory, { recursive: true }));
const path = join(directory, '2026-01-01.db');
writeFileSync(path, 'a snapshot');
const at = '2026-01-01T00:00:00.000Z';
const localBackup: Backup = { at, clusterId: 'c', revision: '10', bytes: 10, place: locationOfLocalPath(path) };

test('a failed upload of a snapshot is recorded, with a note about the retry, until an upload succeeds', async () => {
  const service = await startBucketService({ uploads: 'refused' });
  const s3 = { endpoint: service.endpoint, bucket: 'b', region: 'r', prefix: '', credentials_secret: 's' };
  const declaration = { name: 'demo', etcd_backup: { schedule: '0 * * * *', retention: 2, s3 } };
  let record: BackupRecord = { kept: [localBackup] };
  const deps = {
    store: {
      backups: {
        get: async () => record,
        change: async (_cluster: string, change: (before: BackupRecord) => BackupRecord) =>
          void (record = change(record)),
      },
    },
    vault: { bucketCredentials: async () => ({ accessKeyId: 'id', secretAccessKey: 'key' }) },
  };
  const copy = () => copyToBucket(deps, declaration as unknown as Declaration, localBackup);
  await expect(copy()).rejects.toThrow('was not copied to the bucket b');
  expect(record.kept).toEqual([localBackup]);
  expect(record.failed?.because).toMatch(/QuotaExceeded: the bucket is full; the copy is tried again$/u);
  delete service.habits.uploads;
  const copied = await copy();
  service.stop();
  expect(copied.place).toBe('s3://b/demo/2026-01-01.db');
  expect(record).toEqual({ kept: [copied, localBackup] });
});

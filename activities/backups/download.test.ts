import { readdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { requireSnapshot, type DownloadDeps } from './download.ts';
import { startBucketService } from './testing/bucket-service.ts';

const snapshots = mkdtempSync(join(tmpdir(), 'cke-download-'));
afterAll(() => rmSync(snapshots, { recursive: true }));

test('planning a restore checks that the bucket has the snapshot, without downloading it', async () => {
  const service = await startBucketService();
  service.objects.set('test/a.db', Buffer.alloc(64));
  const s3 = { endpoint: service.endpoint, bucket: 'b', region: 'r', prefix: '', credentials_secret: 's' };
  const declaration = { ...declare(), etcd_backup: { schedule: '0 * * * *', retention: 2, s3 } };
  const vault = { bucketCredentials: async () => ({ accessKeyId: 'id', secretAccessKey: 'key' }) };
  const deps: DownloadDeps = { vault, snapshots };
  await requireSnapshot(deps, declaration, 's3://b/test/a.db');
  await expect(requireSnapshot(deps, declaration, 's3://b/test/nope.db')).rejects.toThrow('s3://b/test/nope.db');
  await expect(requireSnapshot(deps, declare(), 's3://b/test/a.db')).rejects.toThrow('declares no bucket');
  expect(readdirSync(snapshots)).toEqual([]);
  service.stop();
});

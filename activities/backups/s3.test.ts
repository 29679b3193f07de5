import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { copyToS3, sizeInS3 } from './s3.ts';
import { startBucketService, type BucketQuirks } from './testing/bucket-service.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-bucket-'));
afterAll(() => rmSync(directory, { recursive: true }));

let service: Awaited<ReturnType<typeof startBucketService>> | undefined;
afterEach(() => service?.stop());

const credentials = { accessKeyId: 'id', secretAccessKey: 'key' };

/** Copies one snapshot per day into a bucket with a retention of two snapshots. */
async function uploadDailySnapshots(days: number, quirks: BucketQuirks) {
  service = await startBucketService(quirks);
  const { endpoint, objects } = service;
  const target = { endpoint, bucket: 'b', region: 'us-east-1', prefix: 'etcd', credentials_secret: 's' };
  const results = [];
  for (let day = 1; day <= days; day += 1) {
    const path = join(directory, `2026-01-0${day}.db`);
    writeFileSync(path, `snapshot ${day}`);
    results.push(await copyToS3({ target, credentials, cluster: 'demo', path, bytes: 10, keep: 2 }));
  }
  return { results, stored: [...objects].map(([key, content]) => [key, content.toString()]) };
}

test.each<BucketQuirks>([{ checksums: 'refused' }, { checksums: 'required' }])(
  'a snapshot is copied and old copies are deleted when checksum headers are $checksums',
  async (quirks) => {
    const { results, stored } = await uploadDailySnapshots(3, quirks);
    expect(results.at(-1)).toEqual({
      place: 's3://b/etcd/demo/2026-01-03.db',
      dropped: ['s3://b/etcd/demo/2026-01-01.db'],
    });
    expect(stored).toEqual([
      ['etcd/demo/2026-01-02.db', 'snapshot 2'],
      ['etcd/demo/2026-01-03.db', 'snapshot 3'],
    ]);
  },
);

test('an upload succeeds even if deleting the old copies is denied', async () => {
  const { results, stored } = await uploadDailySnapshots(3, { mayDelete: 'no' });
  expect(results.at(-1)).toMatchObject({ dropped: [], undeleted: 'AccessDenied: Access Denied' });
  expect(stored).toHaveLength(3);
});

test('the error for a refused upload names the bucket and quotes the S3 service', async () => {
  await expect(uploadDailySnapshots(1, { uploads: 'refused' })).rejects.toMatchObject({
    complaint: { message: expect.stringContaining('the bucket b at http'), got: 'QuotaExceeded: the bucket is full' },
  });
});

test('the error for a denied read of a snapshot includes the HTTP status', async () => {
  service = await startBucketService({ mayRead: 'no' });
  const target = { endpoint: service.endpoint, region: 'us-east-1' };
  await expect(sizeInS3({ target, credentials, place: 's3://b/a.db' })).rejects.toMatchObject({
    complaint: { got: 'HTTP status 403' },
  });
});

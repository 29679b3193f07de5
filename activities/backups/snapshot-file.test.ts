import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { openSnapshotFile } from './snapshot-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-snapshot-'));
afterAll(() => rmSync(directory, { recursive: true }));

const body = Buffer.alloc(200 * 1024, 'etcd');
const validSnapshot = Buffer.concat([body, createHash('sha256').update(body).digest()]);

function writeSnapshot(bytes: Buffer): string {
  const path = join(directory, `${bytes.length}-${bytes[0]}.db`);
  writeFileSync(path, bytes);
  return path;
}

describe('a snapshot file to restore from', () => {
  test('is opened by its path, or by HOST:PATH if the host is this machine', async () => {
    const path = writeSnapshot(validSnapshot);
    const digest = createHash('sha256').update(validSnapshot).digest('hex');
    expect(await openSnapshotFile(path)).toEqual({ path, bytes: validSnapshot.length, digest });
    expect((await openSnapshotFile(`${hostname()}:${path}`)).digest).toBe(digest);
  });

  test('is refused when one byte is corrupted', async () => {
    const damaged = Buffer.from(validSnapshot);
    damaged[0] = 0;
    await expect(openSnapshotFile(writeSnapshot(damaged))).rejects.toThrow('its checksum does not match its content');
  });

  test('is refused when it was copied from a data directory, because such a copy has no checksum', async () => {
    await expect(openSnapshotFile(writeSnapshot(body))).rejects.toThrow('no checksum at its end');
  });

  test.each([
    ['elsewhere:/a.db', /not on this worker's machine/],
    ['s3://bucket/a.db', /not on this worker's machine/],
    [join(directory, 'absent.db'), /there is no such file/],
  ])('is refused when it is not on this machine: %s', async (location, expectedError) => {
    await expect(openSnapshotFile(location)).rejects.toThrow(expectedError);
  });
});

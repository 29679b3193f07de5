import { createHash, randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { takeSnapshot } from './snapshot.ts';

const stream = vi.hoisted(() => ({ blobs: [] as Buffer[] }));
const beforeTransfer = vi.hoisted(() => vi.fn<() => Promise<void>>());
vi.mock('./client.ts', () => ({
  openEtcdClient: () => ({
    maintenance: {
      async snapshot() {
        await beforeTransfer();
        return Readable.from(stream.blobs.map((blob) => ({ blob })));
      },
    },
    close: () => undefined,
  }),
}));

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'cke-snapshot-'));
});
afterEach(() => rm(directory, { recursive: true }));

const content = randomBytes(512 * 40);
const checksum = createHash('sha256').update(content).digest();

interface SnapshotCase {
  blobs: Buffer[];
  revision?: string;
  alarms?: string[];
}

const target = {
  cluster: 'demo',
  clusterId: '77',
  endpoint: 'https://10.0.0.1:2379',
  credentials: { ca: '', certificate: '', privateKey: '' },
};

/** Takes a snapshot. Returns its size or the error, and the files in the snapshot directory afterwards. */
async function take({
  blobs,
  revision = '100',
  alarms = [],
}: SnapshotCase): Promise<{ outcome: string; files: string[] }> {
  stream.blobs = blobs;
  const options = {
    ...target,
    revision,
    alarms,
    directory,
    keep: 3,
    withinMs: 5_000,
    consequence: 'nothing is changed',
    previous: { clusterId: '77', revision: '90' },
  };
  const outcome = await takeSnapshot(options).then(({ bytes }) => `${bytes} bytes`, String);
  return { outcome, files: await readdir(join(directory, 'demo')) };
}

test('a complete snapshot is kept', async () => {
  const { outcome, files } = await take({ blobs: [content.subarray(0, 1000), content.subarray(1000), checksum] });
  expect(outcome).toBe(`${512 * 40 + 32} bytes`);
  expect(files).toEqual([expect.stringMatching(/revision-100\.db$/u)]);
});

test.each<[string, SnapshotCase, RegExp]>([
  ['whose transfer was cut off', { blobs: [content.subarray(0, 9_000)] }, /there is no checksum at its end/],
  ['with a wrong checksum', { blobs: [content, randomBytes(32)] }, /its checksum does not match its content/],
  ['with a lower revision than the previous snapshot', { blobs: [content, checksum], revision: '89' }, /is below 90/],
  ['taken during a NOSPACE alarm', { blobs: [content, checksum], alarms: ['NOSPACE'] }, /NOSPACE/],
])('a snapshot %s is rejected and not kept (W-10)', async (_, snapshotCase, expectedError) => {
  const { outcome, files } = await take(snapshotCase);
  expect(outcome).toMatch(expectedError);
  expect(files).toEqual([]);
});

test.each([
  ['a file that can’t be written', () => rm(join(directory, 'demo'), { recursive: true }), 'SettingsInvalid'],
  ['a member that does not answer', () => Promise.reject(new Error('14 UNAVAILABLE: ECONNRESET')), 'EtcdUnavailable'],
])('the error code names the cause: %s', async (_, fault, code) => {
  stream.blobs = [content, checksum];
  beforeTransfer.mockImplementationOnce(fault);
  const options = {
    revision: '100',
    alarms: [],
    directory,
    keep: 3,
    withinMs: 5_000,
    consequence: 'nothing is changed',
  };
  await expect(takeSnapshot({ ...target, ...options })).rejects.toMatchObject({ complaint: { code } });
});

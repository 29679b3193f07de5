import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readLargeFile, readStat } from './archive.ts';

const header = (stat: object) =>
  Buffer.from(
    JSON.stringify({ name: 'x', size: 7, mtime: '2026-01-01T00:00:00.5Z', linkTarget: '', ...stat }),
  ).toString('base64');

test.each([
  {
    what: 'a file',
    stat: { mode: 0o600 },
    state: { state: 'file', bytes: 7, mode: 0o600, modifiedAt: '2026-01-01T00:00:00.5Z' },
  },
  { what: 'a directory', stat: { mode: 2 ** 31 + 0o700 }, state: { state: 'directory', mode: 0o700 } },
  { what: 'a sticky directory', stat: { mode: 2 ** 31 + 2 ** 20 + 0o777 }, state: { state: 'directory', mode: 0o777 } },
  {
    what: 'a link',
    stat: { mode: 2 ** 27 + 0o777, linkTarget: '..gen-1' },
    state: { state: 'link', target: '..gen-1' },
  },
  { what: 'a socket', stat: { mode: 2 ** 24 + 0o660 }, state: { state: 'other' } },
  { what: 'a device', stat: { mode: 2 ** 26 + 2 ** 21 + 0o660 }, state: { state: 'other' } },
])('parses Docker’s stat header for $what', ({ stat, state }) => {
  expect(readStat(header(stat))).toEqual(state);
});

test('a download fails as soon as its connection breaks', { timeout: 10_000 }, async () => {
  const broken = new Readable({ read: () => void broken.destroy(new Error('aborted')) });
  const docker = { getContainer: () => ({ getArchive: async () => broken }) };
  const engine = { call: ({ use }: { use: (docker: unknown) => Promise<void> }) => use(docker) };
  const download = { from: '/var/lib/etcd/db', to: '/dev/null', milliseconds: 60_000 };
  await expect(readLargeFile(engine as never, download)).rejects.toThrow('aborted');
});

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const root = new URL('../../', import.meta.url);
const shippedFolders = ['cluster', 'workflows', 'activities', 'worker', 'client'];

/** Lines of shipped code that contain `text`, each with its file name. An empty result proves that the call is never made. */
function linesWith(text: string): string[] {
  return sources.flatMap(({ file, lines }) =>
    lines.filter((line) => line.includes(text)).map((line) => `${file}: ${line.trim()}`),
  );
}

const sources = shippedFolders.flatMap((folder) =>
  readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .map((file) => ({
      file: `${folder}/${file}`,
      lines: readFileSync(new URL(`${folder}/${file}`, root), 'utf8').split('\n'),
    })),
);

test.each([
  ['members are only ever added as learners (I-05)', '.memberAdd(', /memberAdd\(\{ [^}]*isLearner: true \}\)/],
  ['members are removed by their id (I-11)', '.memberRemove(', /memberRemove\(\{ ID: id \}\)/],
  ['learners are promoted by their id (I-11)', '.memberPromote(', /memberPromote\(\{ ID: id \}\)/],
])('%s, and in one place only', (_, call, pattern) => {
  const lines = linesWith(call);
  expect(lines).toEqual([expect.stringMatching(pattern)]);
  expect(lines[0]).toMatch(/^activities\/etcd\/gateway\.ts: /u);
});

test.each([
  ['a member’s peer URL is never changed: on older servers the change would promote a learner (I-16)', 'memberUpdate'],
  ['no member is defragmented, so no step has to wait for a defragmentation (I-15)', 'defragment'],
  [
    'no cluster is created from one member’s data, so no previous directory has to be kept (W-09)',
    '--force-new-cluster',
  ],
])('%s', (_, forbidden) => expect(linesWith(forbidden)).toEqual([]));

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import type { Survivor } from '../../cluster/backups/recovery.ts';
import { startCampaign } from '../session/campaign.ts';
import { askSurvivors } from '../session/ask-worker.ts';
import { program } from '../program.ts';
import { previewText } from './restore-preview.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/session.ts');
vi.mock('../session/campaign.ts');
vi.mock('../session/ask-worker.ts');

const session = {
  settings: {},
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => ({ revision: 1, text: document() }), clusters: async () => ['demo'] },
    destructions: { get: async () => undefined },
  }),
} as unknown as Session;

const members: Survivor[] = [
  { node: 'cp-1', data: 'there', directory: '/var/lib/etcd-cke/m-1', raftIndex: '900', revision: '4811' },
  { node: 'cp-2', data: 'gone' },
];
const snapshot = 's3://b/demo/2026-01-01T00-30-00-000Z-revision-4711.db';

let [stdoutText, stderrText] = ['', ''];
beforeEach(() => {
  [stdoutText, stderrText] = ['', ''];
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((stdoutText += String(part))));
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((stderrText += String(part))));
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(askSurvivors).mockResolvedValue(members);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.mocked(startCampaign).mockReset();
  process.exitCode = 0;
});

const run = (...args: string[]) => program().parseAsync(args, { from: 'user' });

test('the preview shows the snapshot, what is lost, where the old data stay, and which machines are declared lost', () => {
  const source = { snapshot, at: '2026-01-01T00:30:00Z', revision: '4711' };
  const text = previewText({ cluster: 'demo', source, nodes: ['cp-1', 'cp-4'], members, lost: ['cp-2'] });
  expect(text).toMatch(/cp-1 +intact +900 +4811 +\/var\/lib\/etcd-cke\/m-1/u);
  expect(text).toContain(
    `starts again on cp-1, cp-4, with the snapshot ${snapshot} (revision 4711, taken at 2026-01-01T00:30:00Z)`,
  );
  expect(text).toContain('Lost: everything written after 2026-01-01T00:30:00Z, at least 100 revisions.');
  expect(text).toContain('Given up: cp-2.');
});

test('if a member has newer data than the snapshot, the preview suggests etcd recover, which loses less', () => {
  const textFor = (revision: string, survivors = members) =>
    previewText({
      cluster: 'demo',
      source: { snapshot, revision },
      nodes: ['cp-1'],
      members: survivors,
      lost: ['cp-2'],
    });
  expect(textFor('4711')).toContain('\n  cke-client etcd recover --from cp-1 --cluster demo --lost cp-2');
  expect(textFor('4812'), 'the snapshot is newer').not.toContain('etcd recover');
  expect(textFor('4711', [{ node: 'cp-1', data: 'gone' }])).not.toContain('etcd recover');
});

test.each([
  ['restore', [snapshot], { snapshot, at: '2026-01-01T00:30:00Z', revision: '4711' }],
  ['recover', ['--from', 'cp-1'], { member: 'cp-1' }],
])('etcd %s --dry-run prints what would be done, and starts no workflow', async (command, args, source) => {
  await run('etcd', command, ...args, '--dry-run', '--output', 'json');
  expect(JSON.parse(stdoutText)).toMatchObject({ cluster: 'demo', source, members });
  expect(startCampaign).not.toHaveBeenCalled();
  const expectedQuery = command === 'restore' ? { place: snapshot } : { from: 'cp-1' };
  expect(
    vi.mocked(askSurvivors).mock.lastCall?.[1],
    'the worker is asked to check the source of the restore',
  ).toMatchObject(expectedQuery);
});

test('the restore preview is printed before any confirmation is required', async () => {
  await expect(run('etcd', 'restore', snapshot, '--confirm', 'demo')).rejects.toThrow(
    'loses all changes since the snapshot',
  );
  expect(stderrText).toContain('Lost: everything written after');
  await expect(run('etcd', 'restore', snapshot, '--accept-loss', '--confirm', 'x')).rejects.toThrow(
    '--confirm x does not match',
  );
  expect(startCampaign).not.toHaveBeenCalled();
});

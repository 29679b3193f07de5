import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { startCampaign } from '../campaign.ts';
import { program } from '../program.ts';
import { inSession, type Session } from '../session.ts';
import { parsedLine } from '../testing/parsed-line.ts';
import { typedCommands } from '../testing/typed-commands.ts';

vi.mock('../session.ts');
vi.mock('../campaign.ts');
vi.mock('../temporal.ts');

const records = { get: async () => undefined };
const session = {
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => ({ revision: 1, text: document() }), clusters: async () => ['demo'] },
    destructions: records,
    approvals: { policy: async () => undefined },
  }),
} as unknown as Session;

let printed = '';

beforeEach(() => {
  printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

/** Fakes a campaign (a long-running workflow) that never ends. Queries return `said` in order, then repeat the last item. */
function goesOn(...said: object[]): { asked: () => number } {
  let asked = 0;
  const handle = {
    describe: async () => ({ status: { name: 'RUNNING' }, raw: {} }),
    query: async () => said[Math.min(asked++, said.length - 1)],
  };
  vi.mocked(startCampaign).mockResolvedValue(handle as never);
  return { asked: () => asked };
}

const run = (line: string) => program().parseAsync([...line.split(' '), '--no-wait'], { from: 'user' });

const destruction = { data: 'trash', waiting: ['cp-1'], cleaned: [], left: [] };
const rotation = { missing: [], more: 0 };

test.each<[string, object[], string]>([
  [
    'destroy --confirm demo',
    [
      { ...destruction, stage: 'beginning' },
      { ...destruction, stage: 'workers' },
    ],
    'cke-client destroy --cluster demo',
  ],
  ['images pull', [{ of: 3, done: 0, pulled: 0, failed: [] }], 'cke-client images pull --cluster demo'],
  ['etcd backup', [{}], 'cke-client etcd backups --cluster demo'],
  [
    'certificates rotate-ca etcd-peer',
    [
      { ...rotation, stage: 'beginning' },
      { ...rotation, stage: 'trust-both' },
    ],
    'cke-client status --watch --cluster demo',
  ],
])('%s --no-wait returns once the work has begun, and says how to watch it', async (line, said, watch) => {
  const campaign = goesOn(...said);
  await run(line);
  expect(process.exitCode).toBe(0);
  expect(printed).toContain(`\nNext: ${watch}`);
  if (said.length > 1) expect(campaign.asked(), 'the command polls until the work has begun').toBe(said.length);
  for (const words of typedCommands(watch)) await parsedLine(words);
});

test('--no-wait also returns if a rotation can’t begin yet', async () => {
  goesOn({ stage: 'beginning', missing: ['Vault is sealed'], more: 0 });
  await run('certificates rotate-ca etcd-peer --output json');
  expect(JSON.parse(printed)).toMatchObject({ stage: 'beginning', missing: ['Vault is sealed'] });
});

test.each(['destroy', 'images pull', 'etcd backup', 'certificates rotate-ca etcd-peer'])(
  '%s waits by default',
  async (line) => {
    expect((await parsedLine(line.split(' '))).options).toMatchObject({ wait: true });
  },
);

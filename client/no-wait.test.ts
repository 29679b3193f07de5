import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { document } from '../cluster/declaration/testing/minimal.ts';
import { startCampaign } from './session/campaign.ts';
import { program } from './program.ts';
import { inSession, type Session } from './session/session.ts';
import { parsedLine } from './testing/parsed-line.ts';
import { argumentsOfCalls } from './testing/typed-commands.ts';

vi.mock('./session/session.ts');
vi.mock('./session/campaign.ts');
vi.mock('./session/temporal.ts');

const emptyRecords = { get: async () => undefined };
const session = {
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => ({ revision: 1, text: document() }), clusters: async () => ['demo'] },
    destructions: emptyRecords,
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

/** Fakes a campaign (a long-running workflow) that never ends. Queries return `queryResults` in order, then repeat the last item. */
function fakeRunningCampaign(...queryResults: object[]): { queryCount: () => number } {
  let queries = 0;
  const handle = {
    describe: async () => ({ status: { name: 'RUNNING' }, raw: {} }),
    query: async () => queryResults[Math.min(queries++, queryResults.length - 1)],
  };
  vi.mocked(startCampaign).mockResolvedValue(handle);
  return { queryCount: () => queries };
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
])(
  '%s --no-wait returns once the work has begun, and says how to watch it',
  async (line, queryResults, watchCommand) => {
    const campaign = fakeRunningCampaign(...queryResults);
    await run(line);
    expect(process.exitCode).toBe(0);
    expect(printed).toContain(`\nNext: ${watchCommand}`);
    if (queryResults.length > 1)
      expect(campaign.queryCount(), 'the command polls until the work has begun').toBe(queryResults.length);
    for (const words of argumentsOfCalls(watchCommand)) await parsedLine(words);
  },
);

test('--no-wait also returns if a rotation can’t begin yet', async () => {
  fakeRunningCampaign({ stage: 'beginning', missing: ['Vault is sealed'], more: 0 });
  await run('certificates rotate-ca etcd-peer --output json');
  expect(JSON.parse(printed)).toMatchObject({ stage: 'beginning', missing: ['Vault is sealed'] });
});

test.each(['destroy', 'images pull', 'etcd backup', 'certificates rotate-ca etcd-peer'])(
  '%s waits by default',
  async (line) => {
    expect((await parsedLine(line.split(' '))).options).toMatchObject({ wait: true });
  },
);

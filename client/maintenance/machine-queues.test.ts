import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { reasonNotRecorded } from '../../cluster/maintenance/machine-queue.ts';
import type { ClusterRecords } from '../../cluster/observation.ts';
import type { ClusterView } from '../../cluster/view.ts';
import { askView } from '../session/ask-worker.ts';
import { cancelledByText, startCampaign, stateOfCampaign } from '../session/campaign.ts';
import { program } from '../program.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/session.ts');
vi.mock('../session/campaign.ts');
vi.mock('../session/ask-worker.ts');

const operation = (name: string) =>
  `{operation: ${name}, health_check_command: [check], repair_steps: [{repair_command: [reset]}]}`;
const procedure = `{machine_types: [a], repair_operations: [${operation('harmless')}, ${operation('fails')}]}`;
const text = document({ repair: `repair: {repair_procedures: [${procedure}]}` });

let records: Partial<ClusterRecords>;

const session = {
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => ({ revision: 1, text }), clusters: async () => ['demo'] },
    destructions: { get: async () => undefined },
    records: { all: async () => records },
  }),
} as unknown as Session;

const at = '2026-01-01T00:00:00.000Z';
const requested = { by: 'alice', at };

let printed: { out: string; error: string };

beforeEach(() => {
  printed = { out: '', error: '' };
  records = {};
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed.out += String(part))));
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((printed.error += String(part))));
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(startCampaign).mockReset();
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const run = (line: string) => program().parseAsync(line.split(' '), { from: 'user' });

test('a second, different repair of a machine is refused; requesting the same repair again is accepted', async () => {
  const repairRequest = { address: '10.0.0.21', machineType: 'a', source: 'person', step: 0 } as const;
  records = { repairs: { '10.0.0.21': { ...requested, ...repairRequest, operation: 'harmless' } } };
  await expect(run('repair add worker-1 --operation fails')).rejects.toMatchObject({
    complaint: { message: expect.stringContaining('worker-1') as string, got: 'harmless, for machines of type a' },
  });
  expect(startCampaign).not.toHaveBeenCalled();
  await run('repair add worker-1 --operation harmless');
  expect(startCampaign).toHaveBeenCalledOnce();
});

test('repair add --wait fails if a repair that was already queued fails', async () => {
  const queued = {
    ...requested,
    address: '10.0.0.21',
    machineType: 'a',
    source: 'person',
    step: 0,
    operation: 'fails',
  } as const;
  records = { repairs: { '10.0.0.21': queued } };
  vi.mocked(stateOfCampaign).mockResolvedValue('over');
  vi.mocked(startCampaign).mockImplementation(async () => {
    records = { repairs: { '10.0.0.21': { ...queued, over: { result: 'failed', at, because: 'reset failed' } } } };
    return {} as never;
  });
  await expect(run('repair add worker-1 --operation fails --wait')).rejects.toThrow('not repaired: worker-1');
});

test('--wait stops waiting for a reboot that someone cancels, reports the cancellation, and exits with 1', async () => {
  records = { reboots: { 'worker-1': requested } };
  vi.mocked(stateOfCampaign).mockImplementation(async (_, id) => (id.endsWith('worker-1') ? 'cancelled' : 'over'));
  vi.mocked(cancelledByText).mockResolvedValue('cancelled by bob');
  vi.mocked(startCampaign).mockImplementation(async () => {
    setTimeout(() => (records = {}), 500);
    return {} as never;
  });
  await run('reboot worker-1 cp-1 --wait');
  expect(printed.error).toContain('worker-1: cancelled by bob\n');
  expect(printed.out).toContain('demo: rebooted: cp-1; cancelled: worker-1\n');
  expect(process.exitCode).toBe(1);
});

test.each([
  ['reboot list', 'no node is queued for a reboot\n'],
  ['reboot worker-1', 'demo: to be rebooted: worker-1\n'],
  ['repair list', 'no machine is to be repaired\n'],
  ['repair add worker-1 --operation fails', 'demo: to be repaired: worker-1\n'],
])('%s warns that the queue is paused, even if the queue is empty', async (line, out) => {
  const pause = { by: 'bob', at, because: 'backups run' };
  records = { rebootPause: pause, repairPause: pause };
  await run(line);
  expect(printed.out).toContain(out);
  const [queue = ''] = line.split(' ');
  expect(printed.error).toBe(
    `warning: bob paused ${queue}s: backups run. To let them start, run: cke-client ${queue} resume --cluster demo\n`,
  );
});

test.each([
  ['reboot --all worker-1', { want: 'names of nodes or --all, not both' }],
  ['reboot', { want: 'names of nodes, or --all' }],
  ['repair add worker-1 --operation x', { message: 'demo: repair.repair_procedures has no operation x' }],
])('%s is refused, and the error says what is wrong', async (line, complaint) => {
  await expect(run(line)).rejects.toMatchObject({ complaint });
});

test('reboot list gives the reason that a worker observes, and still lists the reboot if no worker answers', async () => {
  records = { reboots: { 'worker-1': requested } };
  const listed = async () => {
    printed.out = '';
    await run('reboot list --output json');
    return JSON.parse(printed.out) as unknown;
  };
  const observed = { ...requested, node: 'worker-1', stage: 'queued', because: 'cp-2 is away' } as const;
  vi.mocked(askView).mockResolvedValueOnce({ reboots: [observed] } as ClusterView);
  expect(await listed()).toEqual([observed]);
  vi.mocked(askView).mockRejectedValueOnce(new Error('no worker'));
  expect(await listed()).toEqual([{ ...observed, because: reasonNotRecorded }]);
});

test('Ctrl-C says once that the reboot goes on, and only while the command waits', async () => {
  const before = process.listeners('SIGINT');
  const added = () => process.listeners('SIGINT').filter((listener) => !before.includes(listener));
  vi.mocked(stateOfCampaign).mockImplementation(async () => {
    for (const listener of added()) listener('SIGINT');
    return 'over';
  });
  await run('reboot worker-1 --wait');
  expect(printed.error.match(/^Detached/gm)).toHaveLength(1);
  expect(added()).toEqual([]);
});

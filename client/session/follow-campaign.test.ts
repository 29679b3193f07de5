import { QueryRejectedError, ServiceError } from '@temporalio/client';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { renewalProgress as query, type RenewalProgress } from '../../workflows/contracts.ts';
import { exitCodes } from '../cli/exit-codes.ts';
import { followCampaign, waitUntilRecorded } from './follow-campaign.ts';

/** Each pause between two polls takes ten seconds of the faked clock. */
vi.mock('node:timers/promises', () => ({ setTimeout: async () => void vi.advanceTimersByTime(10_000) }));

let printed = '';

beforeEach(() => {
  printed = '';
  vi.useFakeTimers();
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((printed += String(part))));
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const failedStatus = 3;
const cluster = 'demo';
const done: RenewalProgress = { stage: 'done', because: 'all are new' };
const working: RenewalProgress = { stage: 'reconciling', because: 'next is cp-1' };
const unavailable = new ServiceError('no answer', {
  cause: Object.assign(new Error('unavailable'), { code: 14, details: '', metadata: {} }),
});

/** Fakes a campaign that answers queries with `answers`, and then ends with `end`. */
function campaign(answers: (RenewalProgress | Error)[], end: RenewalProgress | Error = done) {
  const settle = (answer: unknown) => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer));
  return {
    describe: async () => ({ status: { name: answers.length > 0 ? 'RUNNING' : 'COMPLETED' } }),
    query: () => settle(answers.shift()),
    result: () => settle(end),
  } as never;
}

test('each change is printed once, also if Temporal restarts in between', async () => {
  const lines = ({ stage }: RenewalProgress) => [stage];
  const seen = await followCampaign(campaign([working, unavailable, working]), { cluster, query, lines });
  expect(seen).toEqual({ state: 'ended', progress: done });
  expect(printed).toBe('reconciling\ndone\n');
});

test.each([
  ['give up', { state: 'left', exitCode: exitCodes.lost }],
  ['wait', { state: 'ended' }],
] as const)('in a long outage of Temporal, a command can %s', async (inLongOutage, outcome) => {
  const handle = campaign(Array.from({ length: 20 }, () => unavailable));
  expect(await followCampaign(handle, { cluster, query, inLongOutage })).toMatchObject(outcome);
});

test('if a campaign fails just before a query, its own error is thrown', async () => {
  const refusal = new Error('no such node');
  const handle = campaign([new QueryRejectedError(failedStatus)], refusal);
  await expect(waitUntilRecorded(handle, { cluster, query, firstStage: 'asking' })).rejects.toBe(refusal);
});

test('a request that is not recorded soon says why', async () => {
  const asking = ['alice asked', 'Vault is sealed'].map((because) => ({ stage: 'asking', because }) as const);
  const seen = await waitUntilRecorded(campaign([...asking, working]), { cluster, query, firstStage: 'asking' });
  expect(seen).toEqual({ state: 'running', progress: working });
  expect(printed).toContain('Vault is sealed');
  expect(printed).not.toContain('alice asked');
});

import { expect, test, vi } from 'vitest';
import { decide } from '../../cluster/reconcile/decide.ts';
import { converged, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { Round } from '../contracts/operations.ts';
import { observeCluster } from './observe/observe-cluster.ts';
import { createQuietNodeCache } from './observe/quiet-nodes.ts';
import { operationActivities, viewActivities } from './operation.ts';

const { declaration, observation } = converged(declare());
vi.mock('./observe/observe-cluster.ts', () => ({ observeCluster: vi.fn(async () => observation) }));
vi.mock('../../cluster/reconcile/decide.ts', { spy: true });

type Deps = Parameters<typeof operationActivities>[0];

const shortenLoginBackoff = vi.fn();
const quiet = createQuietNodeCache();

function runRound(pause?: { by: string; because: string; at: string }, round: Partial<Round> = { epoch: 7 }) {
  const store = {
    epochs: { assertCurrent: async () => undefined, acquire: async () => 8 },
    approvals: {
      spend: async () => undefined,
      list: async () => [],
      policy: async () => undefined,
      putPolicy: async () => undefined,
    },
    pauses: { get: async () => pause },
  };
  const declarations = { get: async () => ({ declaration, revision: 1 }) };
  const activities = operationActivities({
    store,
    declarations,
    quiet,
    observe: { nodes: { shortenLoginBackoff } },
  } as unknown as Deps);
  return activities.observeAndDecide({ cluster: 'test', setAside: [], requestedBy: 'timer', ...round });
}

test('every observation reads whether the cluster is paused, and reports who paused it (E-07)', async () => {
  const pause = { by: 'alice', because: 'a move', at: '2026-01-01T00:00:00Z' };
  expect((await runRound(pause)).paused).toEqual({ by: 'alice', because: 'a move' });
  expect((await runRound()).paused).toBeUndefined();
});

test.each<[string, Partial<Round>, number]>([
  ['are retried at once when a person requests an operation', { requestedBy: 'alice' }, 1],
  ['are not retried at once in later rounds of that operation', { requestedBy: 'alice', epoch: 8 }, 0],
  ['are not retried at once when the timer starts an operation', { requestedBy: 'timer' }, 0],
  ['are not retried at once when an event starts an operation', { requestedBy: 'event' }, 0],
])('nodes that refused the SSH key %s', async (_what, round, times) => {
  shortenLoginBackoff.mockClear();
  await runRound(undefined, round);
  expect(shortenLoginBackoff).toHaveBeenCalledTimes(times);
});

test.each([
  ['an operation requested by a person', 'askAll', { requestedBy: 'alice' }],
  ['an operation started by the timer', 'askAll', { requestedBy: 'timer' }],
  ['an operation started by an event', 'askChanged', { requestedBy: 'event' }],
  ['a later round', 'askChanged', { requestedBy: 'alice', epoch: 8 }],
] as const)('%s observes the nodes with the cache policy %s', async (_what, policy, round) => {
  await runRound(undefined, round);
  expect(vi.mocked(observeCluster).mock.lastCall?.[2]?.lookAtNode).toBe(quiet[policy]);
});

test.each([
  ['1.35.12', undefined],
  ['1.37.3', ['cp-1']],
])('a plan for Kubernetes %s names the nodes whose container runtime loses support: %j', async (version, nodes) => {
  const { kubernetes } = observation;
  if (kubernetes.state === 'observed') for (const node of kubernetes.nodes) node.runtime = 'containerd://1.7.24';
  const store = {
    declarations: { get: async () => undefined },
    approvals: { list: async () => [], policy: async () => undefined },
  };
  const text = `{name: test, kubernetes_version: ${version}, service_subnet: 10.96.0.0/16, nodes: [{address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true}]}`;
  const plan = await viewActivities({ store } as unknown as Deps).preview({ cluster: 'test', text });
  expect(plan.oldRuntimes?.flatMap((old) => old.nodes)).toEqual(nodes);
});

/** The activities for a cluster whose revision 4 is `stored`, and the mocks that receive what the activities record. */
function withRevision(stored: { by: string; appliedBy?: string }) {
  const [append, request] = [vi.fn(), vi.fn(async () => [])];
  const store = {
    epochs: { assertCurrent: async () => undefined },
    approvals: { spend: async () => undefined, list: async () => [], policy: async () => undefined, request },
    pauses: { get: async () => undefined },
    history: { list: async () => [], append },
    declarations: { get: async (_cluster: string, revision: number) => (revision === 4 ? stored : undefined) },
  };
  const declarations = { get: async () => ({ declaration, revision: 4 }) };
  return { activities: operationActivities({ store, declarations, quiet } as unknown as Deps), append, request };
}

const changed = { requestedBy: 'event', because: 'the declaration changed' };
const crashed = { requestedBy: 'event', because: 'kubelet died on w-1' };
const asked = { requestedBy: 'bob', because: 'bob asked' };

test.each([
  ['an apply', changed, { by: 'alice' }, { requestedBy: 'alice', because: 'alice applied revision 4' }],
  [
    'an apply and a crash',
    { ...changed, because: `${crashed.because}; ${changed.because}` },
    { by: 'alice' },
    { requestedBy: 'alice', because: `${crashed.because}; alice applied revision 4` },
  ],
  [
    'an apply among many events, as 0.2.0 has worded them',
    { ...changed, because: `a died; b died; ${changed.because} and 2 more` },
    { by: 'alice' },
    { requestedBy: 'alice', because: 'a died; b died; alice applied revision 4 and 2 more' },
  ],
  [
    'an apply, in any wording',
    {
      ...changed,
      because: 'other words',
      events: { first: [{ kind: 'declaration' as const, because: 'other words' }], more: 0 },
    },
    { by: 'alice' },
    { requestedBy: 'alice', because: 'alice applied revision 4' },
  ],
  [
    'a crash that reads like an apply',
    { ...changed, events: { first: [{ because: changed.because }], more: 0 } },
    { by: 'alice' },
    changed,
  ],
  ['a crash', crashed, { by: 'alice' }, crashed],
  ['a request', asked, { by: 'alice' }, asked],
  ['a revision that a CA rotation stored', changed, { by: 'bob', appliedBy: 'alice' }, changed],
])('the history and approval requests name the cause of an operation started by %s', async (_, cause, stored, want) => {
  const { activities, append, request } = withRevision(stored);
  const findings = { blockers: [], waits: [] };
  vi.mocked(decide).mockReturnValueOnce({ phase: 'components', steps: [], ...findings, pending: [] });
  await activities.observeAndDecide({ cluster: 'test', epoch: 7, setAside: [], ...cause });
  expect(request).toHaveBeenCalledWith('test', [], expect.objectContaining({ by: want.requestedBy }));
  const report = { outcome: 'waiting' as const, rounds: 1, done: [], failed: [], ...findings, revision: 4, epoch: 7 };
  await activities.finishOperation({ cluster: 'test', ...cause, report });
  expect(append).toHaveBeenCalledWith('test', expect.objectContaining(want));
});

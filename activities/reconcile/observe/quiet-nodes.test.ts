import { expect, test, vi } from 'vitest';
import { converged } from '../../../cluster/reconcile/testing/fleet.ts';
import type { NodeObservation } from '../../../cluster/observation.ts';
import { declareFleet } from '../../../test/fleet/declare-fleet.ts';
import { createQuietNodeCache, digestOfNode, type EventStream } from './quiet-nodes.ts';

const largeCluster = converged(declareFleet(51));
const unreachable: NodeObservation = { state: 'unreachable', code: 'NodeUnreachable', because: 'it is off' };

const upFor = (upSeconds: number): NodeObservation => ({
  state: 'observed',
  preflight: 'passed',
  etcdDirectory: 'unknown',
  containers: {
    kubelet: { id: '1', state: 'running', upSeconds, epoch: 1, certificates: [], health: { state: 'healthy' } },
  },
});

/** Sets up a watched node that has been fully observed once. A node is "quiet" while its last observation can be reused. */
async function watchedNode({
  facts = largeCluster,
  name = 'worker-1',
  seen = upFor(60),
  stream = 'open' as EventStream,
}) {
  const { declaration, observation } = facts;
  const node = declaration.nodes.find((one) => one.name === name) ?? expect.fail(`there is no ${name}`);
  const query = { declaration, node, records: { ...observation.records } };
  const [clock, watch] = [{ now: 0 }, new AbortController()];
  const cache = createQuietNodeCache(() => clock.now);
  const onChange = cache.follow({ cluster: 'fleet', name }, watch.signal);
  onChange(stream);
  await cache.askAll(query, async () => seen);
  const isQueriedAgain = async () => {
    const ask = vi.fn(async () => seen);
    expect(await cache.askChanged(query, ask)).toEqual(seen);
    return ask.mock.calls.length > 0;
  };
  return { cache, query, clock, watch, onChange, isQueriedAgain };
}

test.each([
  ['a healthy worker node', false, {}],
  ['an unreachable worker node whose event stream is broken too', false, { seen: unreachable, stream: 'broken' }],
  ['an unreachable worker node whose event stream is still open', true, { seen: unreachable }],
  ['a worker node without an event stream', true, { stream: 'broken' }],
  ['a worker node with a container that has just started', true, { seen: upFor(0) }],
  ['a control plane', true, { name: 'cp-1' }],
  ['a worker node of a small cluster', true, { facts: converged(declareFleet(50)) }],
] as const)('without an event, is %s queried again? %s', async (_what, wanted, options) => {
  expect(await (await watchedNode(options)).isQueriedAgain()).toBe(wanted);
});

test.each<[string, (node: Awaited<ReturnType<typeof watchedNode>>) => unknown]>([
  ['an event', ({ onChange }) => onChange('open')],
  [
    'an event during an observation',
    ({ cache, query, onChange }) => cache.askAll(query, async () => (onChange('open'), upFor(60))),
  ],
  ['a request to reboot another node', ({ query }) => (query.records.reboots = { 'worker-2': {} as never })],
  ['a step on that node', ({ cache }) => cache.forget('fleet', ['worker-1'])],
  ['the end of the watch', ({ watch }) => watch.abort()],
  ['the reconcile interval', ({ clock, query }) => (clock.now = query.declaration.reconcile.interval_seconds * 1000)],
  ['a new revision of the declaration', ({ query }) => (query.declaration = { ...query.declaration })],
  ['the start of its repair', ({ query }) => (query.records.repairs = { [query.node.address]: {} as never })],
  [
    'the start of its drain',
    ({ query }) => (query.records.drains = { 'worker-1': { since: '', at: '', refused: [] } }),
  ],
])('a quiet worker node is queried again after %s', async (_what, trigger) => {
  const node = await watchedNode({});
  await trigger(node);
  expect(await node.isQueriedAgain()).toBe(true);
});

test('the uptime of a quiet worker node’s containers keeps increasing', async () => {
  const { cache, query, clock } = await watchedNode({});
  clock.now = 30_000;
  expect(await cache.askChanged(query, async () => unreachable)).toEqual(upFor(90));
});

test('a worker node that was unreachable twice in a row is not queried again without an event', async () => {
  const node = await watchedNode({ seen: unreachable });
  expect([await node.isQueriedAgain(), await node.isQueriedAgain()]).toEqual([true, false]);
});

test.each([
  ['the same container with a longer uptime', false, upFor(3600)],
  ['a restarted container', true, upFor(20)],
  ['an unreachable node', true, unreachable],
])(
  'another Temporal worker has observed %s: is the quiet node queried again? %s',
  async (_what, wanted, otherObservation) => {
    const { cache, query } = await watchedNode({});
    const ask = vi.fn(async () => otherObservation);
    await cache.askUnconfirmed([digestOfNode(query.node, otherObservation)])(query, ask);
    expect(ask.mock.calls.length > 0).toBe(wanted);
  },
);

test('a node is queried again if only another node’s digest is given, or if an event arrived after its digest was computed', async () => {
  const { cache, query, onChange } = await watchedNode({});
  const ask = vi.fn(async () => upFor(60));
  await cache.askUnconfirmed([digestOfNode({ name: 'worker-2' }, upFor(60))])(query, ask);
  onChange('open');
  await cache.askUnconfirmed([digestOfNode(query.node, upFor(60))])(query, ask);
  expect(ask).toHaveBeenCalledTimes(2);
});

test('a matching digest keeps the cached observation valid for another reconcile interval', async () => {
  const { cache, query, clock } = await watchedNode({});
  clock.now = 59_000;
  await cache.askUnconfirmed([digestOfNode(query.node, upFor(119))])(query, async () => unreachable);
  clock.now = 100_000;
  expect(await cache.askChanged(query, async () => unreachable)).toEqual(upFor(160));
});

test.each([
  [5, 15],
  [30, 50],
])('a container that was healthy at an uptime of %i s is checked again at %i s', async (first, next) => {
  const { cache, query, clock } = await watchedNode({ seen: upFor(first) });
  clock.now = (next - first - 1) * 1000;
  expect(await cache.askChanged(query, async () => unreachable)).toEqual(upFor(next - 1));
  clock.now += 1000;
  expect(await cache.askChanged(query, async () => unreachable)).toEqual(unreachable);
});

test('a node stays quiet when an old watch ends after the new watch has begun', async () => {
  const { cache, query, watch, isQueriedAgain } = await watchedNode({});
  cache.follow({ cluster: 'fleet', name: 'worker-1' }, new AbortController().signal)('open');
  await cache.askAll(query, async () => upFor(60));
  watch.abort();
  expect(await isQueriedAgain()).toBe(false);
});

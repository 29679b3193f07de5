import { expect, test, vi } from 'vitest';
import { converged } from '../../cluster/decide/testing/fleet.ts';
import type { NodeObservation } from '../../cluster/observation.ts';
import { declareFleet } from '../../test/fleet/declare-fleet.ts';
import { createQuietNodeCache, digestOfNode, type EventStream } from './quiet-nodes.ts';

const large = converged(declareFleet(51));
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
async function watchedNode({ facts = large, name = 'worker-1', seen = upFor(60), stream = 'open' as EventStream }) {
  const { declaration, observation } = facts;
  const node = declaration.nodes.find((one) => one.name === name) ?? expect.fail(`there is no ${name}`);
  const about = { declaration, node, records: { ...observation.records } };
  const [clock, watch] = [{ now: 0 }, new AbortController()];
  const quiet = createQuietNodeCache(() => clock.now);
  const onChange = quiet.follow({ cluster: 'fleet', name }, watch.signal);
  onChange(stream);
  await quiet.askAll(about, async () => seen);
  const isAsked = async () => {
    const ask = vi.fn(async () => seen);
    expect(await quiet.askChanged(about, ask)).toEqual(seen);
    return ask.mock.calls.length > 0;
  };
  return { quiet, about, clock, watch, onChange, isAsked };
}

test.each([
  ['a healthy worker', false, {}],
  ['an unreachable worker whose event stream is broken too', false, { seen: unreachable, stream: 'broken' }],
  ['an unreachable worker whose event stream is still open', true, { seen: unreachable }],
  ['a worker without an event stream', true, { stream: 'broken' }],
  ['a worker with a container that has just started', true, { seen: upFor(0) }],
  ['a control plane', true, { name: 'cp-1' }],
  ['a worker of a small cluster', true, { facts: converged(declareFleet(50)) }],
] as const)('without an event, is %s queried again? %s', async (_what, wanted, options) => {
  expect(await (await watchedNode(options)).isAsked()).toBe(wanted);
});

test.each<[string, (node: Awaited<ReturnType<typeof watchedNode>>) => unknown]>([
  ['an event', ({ onChange }) => onChange('open')],
  [
    'an event during an observation',
    ({ quiet, about, onChange }) => quiet.askAll(about, async () => (onChange('open'), upFor(60))),
  ],
  ['a request to reboot another node', ({ about }) => (about.records.reboots = { 'worker-2': {} as never })],
  ['a step on that worker', ({ quiet }) => quiet.forget('fleet', ['worker-1'])],
  ['the end of the watch', ({ watch }) => watch.abort()],
  ['the reconcile interval', ({ clock, about }) => (clock.now = about.declaration.reconcile.interval_seconds * 1000)],
  ['a new revision of the declaration', ({ about }) => (about.declaration = { ...about.declaration })],
  ['the start of its repair', ({ about }) => (about.records.repairs = { [about.node.address]: {} as never })],
  [
    'the start of its drain',
    ({ about }) => (about.records.drains = { 'worker-1': { since: '', at: '', refused: [] } }),
  ],
])('a quiet worker is queried again after %s', async (_what, trigger) => {
  const node = await watchedNode({});
  await trigger(node);
  expect(await node.isAsked()).toBe(true);
});

test('the uptime of a quiet worker’s containers keeps increasing', async () => {
  const { quiet, about, clock } = await watchedNode({});
  clock.now = 30_000;
  expect(await quiet.askChanged(about, async () => unreachable)).toEqual(upFor(90));
});

test('a worker node that was unreachable twice in a row is not queried again without an event', async () => {
  const node = await watchedNode({ seen: unreachable });
  expect([await node.isAsked(), await node.isAsked()]).toEqual([true, false]);
});

test.each([
  ['the same container with a longer uptime', false, upFor(3600)],
  ['a restarted container', true, upFor(20)],
  ['an unreachable node', true, unreachable],
])(
  'another worker process has observed %s: is the quiet node queried again? %s',
  async (_what, wanted, otherObservation) => {
    const { quiet, about } = await watchedNode({});
    const ask = vi.fn(async () => otherObservation);
    await quiet.askUnconfirmed([digestOfNode(about.node, otherObservation)])(about, ask);
    expect(ask.mock.calls.length > 0).toBe(wanted);
  },
);

test('a node is queried again if only another node’s digest is given, or if an event arrived after its digest was computed', async () => {
  const { quiet, about, onChange } = await watchedNode({});
  const ask = vi.fn(async () => upFor(60));
  await quiet.askUnconfirmed([digestOfNode({ name: 'worker-2' }, upFor(60))])(about, ask);
  onChange('open');
  await quiet.askUnconfirmed([digestOfNode(about.node, upFor(60))])(about, ask);
  expect(ask).toHaveBeenCalledTimes(2);
});

test('a matching digest keeps the cached observation valid for another reconcile interval', async () => {
  const { quiet, about, clock } = await watchedNode({});
  clock.now = 59_000;
  await quiet.askUnconfirmed([digestOfNode(about.node, upFor(119))])(about, async () => unreachable);
  clock.now = 100_000;
  expect(await quiet.askChanged(about, async () => unreachable)).toEqual(upFor(160));
});

test.each([
  [5, 15],
  [30, 50],
])('a container that was healthy at an uptime of %i s is checked again at %i s', async (first, next) => {
  const { quiet, about, clock } = await watchedNode({ seen: upFor(first) });
  clock.now = (next - first - 1) * 1000;
  expect(await quiet.askChanged(about, async () => unreachable)).toEqual(upFor(next - 1));
  clock.now += 1000;
  expect(await quiet.askChanged(about, async () => unreachable)).toEqual(unreachable);
});

test('a node stays quiet when an old watch ends after the new watch has begun', async () => {
  const { quiet, about, watch, isAsked } = await watchedNode({});
  quiet.follow({ cluster: 'fleet', name: 'worker-1' }, new AbortController().signal)('open');
  await quiet.askAll(about, async () => upFor(60));
  watch.abort();
  expect(await isAsked()).toBe(false);
});

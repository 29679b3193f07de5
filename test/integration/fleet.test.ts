import { expect, onTestFinished, test } from 'vitest';
import { startHollowNodes } from '../fleet/hollow-nodes.ts';
import { fleetFixture, createFleetObserver } from '../fleet/fleet-observer.ts';

test('with 100 nodes, a new Temporal worker logs in only once per reachable node, although it observes and watches the nodes', async () => {
  const fixture = fleetFixture({ nodes: 100, latency: 50, seed: 7, silent: 5, closed: 5 });
  const hollow = await startHollowNodes(fixture.fleet);
  const temporalWorker = createFleetObserver(fixture, hollow.port);
  try {
    temporalWorker.watch();
    const { nodes } = await temporalWorker.observeAll();
    const unreachable = Object.keys(nodes).filter((name) => nodes[name]?.state === 'unreachable');
    expect(unreachable.toSorted()).toEqual([...fixture.fleet.closed, ...fixture.fleet.silent].toSorted());
    await expect.poll(() => hollow.count().streams, { timeout: 60_000 }).toBe(90);
    const { logins, loginsAtOnce, lists } = hollow.count();
    expect({ logins, lists }).toEqual({ logins: 90, lists: 90 });
    expect(loginsAtOnce).toBeLessThanOrEqual(20);
  } finally {
    temporalWorker.close();
    hollow.close();
  }
});

test('between full observations, only control planes and nodes that have sent an event are queried', async () => {
  const fixture = fleetFixture({ nodes: 60, latency: 5, seed: 7, silent: 0, closed: 0 });
  const hollow = await startHollowNodes(fixture.fleet);
  const temporalWorker = createFleetObserver(fixture, hollow.port);
  onTestFinished(() => {
    temporalWorker.close();
    hollow.close();
  });
  const countListCalls = async (look: typeof temporalWorker.observeAll) => {
    const before = hollow.count().lists;
    await look();
    return hollow.count().lists - before;
  };
  const longTimeout = { timeout: 60_000 };
  temporalWorker.watch();
  await expect.poll(() => countListCalls(temporalWorker.observeChanged), longTimeout).toBe(3);
  expect(await countListCalls(temporalWorker.observeAll)).toBe(60);
  hollow.emitKubeletExit('worker-9');
  await expect.poll(() => countListCalls(temporalWorker.observeChanged), longTimeout).toBe(4);
  expect((await temporalWorker.observeChanged()).nodes['worker-9']?.state).toBe('observed');
  hollow.close();
  await expect
    .poll(async () => (await temporalWorker.observeChanged()).nodes['worker-9']?.state, longTimeout)
    .toBe('unreachable');
});

test('the Temporal worker that computes the plan skips nodes that another Temporal worker has just found unchanged', async () => {
  const fixture = fleetFixture({ nodes: 60, latency: 5, seed: 7, silent: 0, closed: 0 });
  const hollow = await startHollowNodes(fixture.fleet);
  const [planningWorker, otherWorker] = [
    createFleetObserver(fixture, hollow.port),
    createFleetObserver(fixture, hollow.port),
  ];
  onTestFinished(() => {
    for (const one of [planningWorker, otherWorker, hollow]) one.close();
  });
  const countListCalls = async (digests: string[]) => {
    const before = hollow.count().lists;
    await planningWorker.observeUnconfirmed(digests);
    return hollow.count().lists - before;
  };
  planningWorker.watch();
  const digests = await otherWorker.lookAtShare();
  await expect.poll(() => countListCalls(digests), { timeout: 60_000 }).toBe(3);
  expect(await countListCalls(digests.slice(10))).toBe(13);
});

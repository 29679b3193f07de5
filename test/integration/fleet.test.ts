import { expect, onTestFinished, test } from 'vitest';
import { startHollowNodes } from '../fleet/hollow-nodes.ts';
import { fleetFixture, createFleetObserver } from '../fleet/look-at-fleet.ts';

test('with 100 nodes, a new worker observes every reachable node while its watch starts, and logs in to each only once', async () => {
  const plan = fleetFixture({ nodes: 100, latency: 50, seed: 7, silent: 5, closed: 5 });
  const hollow = await startHollowNodes(plan.fleet);
  const worker = createFleetObserver(plan, hollow.port);
  try {
    worker.watch();
    const { nodes } = await worker.look();
    const unreachable = Object.keys(nodes).filter((name) => nodes[name]?.state === 'unreachable');
    expect(unreachable.toSorted()).toEqual([...plan.fleet.closed, ...plan.fleet.silent].toSorted());
    await expect.poll(() => hollow.count().streams, { timeout: 60_000 }).toBe(90);
    const { logins, loginsAtOnce, lists } = hollow.count();
    expect({ logins, lists }).toEqual({ logins: 90, lists: 90 });
    expect(loginsAtOnce).toBeLessThanOrEqual(20);
  } finally {
    worker.close();
    hollow.close();
  }
});

test('between full observations, only control planes and nodes that have sent an event are queried', async () => {
  const plan = fleetFixture({ nodes: 60, latency: 5, seed: 7, silent: 0, closed: 0 });
  const hollow = await startHollowNodes(plan.fleet);
  const worker = createFleetObserver(plan, hollow.port);
  onTestFinished(() => {
    worker.close();
    hollow.close();
  });
  const countListCalls = async (look: typeof worker.look) => {
    const before = hollow.count().lists;
    await look();
    return hollow.count().lists - before;
  };
  const longTimeout = { timeout: 60_000 };
  worker.watch();
  await expect.poll(() => countListCalls(worker.lookAtChanged), longTimeout).toBe(3);
  expect(await countListCalls(worker.look)).toBe(60);
  hollow.reportDeath('worker-9');
  await expect.poll(() => countListCalls(worker.lookAtChanged), longTimeout).toBe(4);
  expect((await worker.lookAtChanged()).nodes['worker-9']?.state).toBe('observed');
  hollow.close();
  await expect
    .poll(async () => (await worker.lookAtChanged()).nodes['worker-9']?.state, longTimeout)
    .toBe('unreachable');
});

test('the worker that computes the plan skips nodes that another worker has just found unchanged', async () => {
  const plan = fleetFixture({ nodes: 60, latency: 5, seed: 7, silent: 0, closed: 0 });
  const hollow = await startHollowNodes(plan.fleet);
  const [planningWorker, other] = [createFleetObserver(plan, hollow.port), createFleetObserver(plan, hollow.port)];
  onTestFinished(() => {
    for (const one of [planningWorker, other, hollow]) one.close();
  });
  const countListCalls = async (digests: string[]) => {
    const before = hollow.count().lists;
    await planningWorker.lookAtUnconfirmed(digests);
    return hollow.count().lists - before;
  };
  planningWorker.watch();
  const digests = await other.lookAtShare();
  await expect.poll(() => countListCalls(digests), { timeout: 60_000 }).toBe(3);
  expect(await countListCalls(digests.slice(10))).toBe(13);
});

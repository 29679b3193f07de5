import { Context } from '@temporalio/activity';
import { describe, expect, test } from 'vitest';
import type { ScriptedActivities } from './script.ts';
import { nodeAttributesStep, scriptActivities, decisionWithSteps } from './script.ts';
import { gate, withTestCluster, until, type TestCluster } from './test-cluster.ts';
import { clusterWorkflowId, operationWorkflowId, wake } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';

/** Waits for `count` observations in total. Use this for operations that the entity starts itself: they have no ticket to wait for. */
const waitForObservations = (scripted: ScriptedActivities, count: number) =>
  until(`${count} observations`, async () => (scripted.looks.length >= count ? count : undefined));

/** Waits long enough for an unexpected operation to show up. */
const waitForStrayOperation = () => new Promise((resolve) => setTimeout(resolve, 700));

const wakeUp = ({ client, cluster }: TestCluster, because: string) =>
  client.workflow.getHandle(clusterWorkflowId(cluster)).signal(wake, { because });

describe('the long-running workflow of a cluster (the entity)', () => {
  test('runs one operation at a time, and merges requests that arrive meanwhile into one more operation', async () => {
    const [firstStepGate, concurrency] = [gate(), { current: 0, max: 0 }];
    const scripted = scriptActivities({
      look: (observationNumber) =>
        observationNumber % 2 === 1 ? decisionWithSteps(nodeAttributesStep([`cp-${observationNumber}`])) : {},
      step: async ({ node }) => {
        concurrency.current += 1;
        concurrency.max = Math.max(concurrency.max, concurrency.current);
        if (node === 'cp-1') await firstStepGate.opened;
        concurrency.current -= 1;
      },
    });
    await withTestCluster('one-at-a-time', scripted, async (testCluster) => {
      const firstTicket = await testCluster.request();
      await until('the first operation runs a step', async () => scripted.calls[0]);
      const [secondTicket, thirdTicket] = [await testCluster.request('second'), await testCluster.request('third')];
      expect([firstTicket, secondTicket, thirdTicket]).toEqual([1, 2, 3]);
      expect((await testCluster.status()).completedTicket).toBe(0);
      firstStepGate.open();
      const status = await testCluster.waitForTicket(thirdTicket);
      expect(status).toMatchObject({ because: 'third', completedTicket: 3 });
      await waitForStrayOperation();
      expect(scripted.looks).toHaveLength(4);
      expect(concurrency.max).toBe(1);
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'requests-while-running',
        workflowId: clusterWorkflowId(testCluster.cluster),
      });
    });
  });

  test('a wake signal after an operation’s last observation starts another operation', async () => {
    const wakeSent = gate();
    const scripted = scriptActivities({
      look: (observationNumber) => (observationNumber === 1 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
      overrides: { finishOperation: async () => wakeSent.opened },
    });
    await withTestCluster('wake-not-covered', scripted, async (testCluster) => {
      const ticket = await testCluster.request();
      await waitForObservations(scripted, 2);
      await wakeUp(testCluster, 'etcd on cp-2 died');
      wakeSent.open();
      await testCluster.waitForTicket(ticket);
      await waitForObservations(scripted, 3);
      await waitForStrayOperation();
      expect(scripted.looks).toHaveLength(3);
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'wake-not-covered',
        workflowId: clusterWorkflowId(testCluster.cluster),
      });
    });
  });

  test('a wake signal before an operation’s last observation starts no further operation', async () => {
    const wakeSent = gate();
    const scripted = scriptActivities({
      look: (observationNumber) => (observationNumber === 1 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
      step: async () => wakeSent.opened,
    });
    await withTestCluster('wake-covered', scripted, async (testCluster) => {
      const ticket = await testCluster.request();
      await until('the step runs', async () => scripted.calls[0]);
      await wakeUp(testCluster, 'kubelet on worker-1 died');
      wakeSent.open();
      await testCluster.waitForTicket(ticket);
      await waitForStrayOperation();
      expect(scripted.looks).toHaveLength(2);
    });
  });

  test('a wake signal while idle starts an operation, and the status shows the reason', async () => {
    const scripted = scriptActivities({});
    await withTestCluster('wake-at-rest', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      await wakeUp(testCluster, 'kube-scheduler on cp-3 died');
      await waitForObservations(scripted, 2);
      expect((await testCluster.status()).because).toBe('kube-scheduler on cp-3 died');
    });
  });

  test('observes the cluster automatically when the declared interval has passed', async () => {
    const scripted = scriptActivities({ look: () => ({ intervalSeconds: 1 }) });
    await withTestCluster('interval', scripted, async (testCluster) => {
      const startedAt = Date.now();
      await testCluster.waitForTicket(await testCluster.request());
      await waitForObservations(scripted, 3);
      expect(Date.now() - startedAt).toBeGreaterThan(1_900);
      expect((await testCluster.status()).because).toBe('the interval has passed');
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'interval',
        workflowId: clusterWorkflowId(testCluster.cluster),
      });
    });
  });

  test('a cancelled operation ends, and the cluster’s workflow continues', async () => {
    const scripted = scriptActivities({
      look: (observationNumber) => (observationNumber === 1 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
      step: async () => Context.current().cancelled,
    });
    await withTestCluster('cancelled', scripted, async (testCluster) => {
      const ticket = await testCluster.request();
      await until('the step runs', async () => scripted.calls[0]);
      await testCluster.client.workflow.getHandle(operationWorkflowId(testCluster.cluster)).cancel();
      const status = await testCluster.waitForTicket(ticket);
      expect(status.lastReport?.outcome).toBe('cancelled');
      const again = await testCluster.waitForTicket(await testCluster.request());
      expect(again.lastReport?.outcome).toBe('converged');
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'operation-cancelled',
        workflowId: clusterWorkflowId(testCluster.cluster),
      });
    });
  });

  test('an operation that did not converge is retried soon, without waiting for the next interval', async () => {
    const blocker = { gate: 'I-01', code: 'QuorumAtRisk' as const, because: 'one more failure would stop writes' };
    const blocked = { plan: { phase: 'waiting' as const, steps: [], blockers: [blocker], waits: [] } };
    const scripted = scriptActivities({ look: (observationNumber) => (observationNumber === 1 ? blocked : {}) });
    await withTestCluster('blocked', scripted, async (testCluster) => {
      const first = await testCluster.waitForTicket(await testCluster.request());
      expect(first.lastReport).toMatchObject({ outcome: 'blocked', blockers: [blocker] });
      await waitForObservations(scripted, 2);
      await until('converged', async () =>
        (await testCluster.status()).lastReport?.outcome === 'converged' ? 1 : undefined,
      );
    });
  });

  test('continues as new when its history is long, and keeps its ticket numbers', async () => {
    const scripted = scriptActivities({});
    await withTestCluster('long-lived', scripted, async (testCluster) => {
      const handle = testCluster.client.workflow.getHandle(clusterWorkflowId(testCluster.cluster));
      let ticket = await testCluster.request();
      const { runId } = await handle.describe();
      for (; (await handle.describe()).runId === runId && ticket < 40; ticket = await testCluster.request())
        await testCluster.waitForTicket(ticket);
      expect((await handle.describe()).runId).not.toBe(runId);
      const status = await testCluster.waitForTicket(ticket);
      expect(status.completedTicket).toBe(ticket);
      expect(scripted.looks).toHaveLength(ticket);
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'continued-as-new',
        workflowId: clusterWorkflowId(testCluster.cluster),
        runId,
      });
    });
  });
});

test('the events of a wake signal reach the operation that it starts, and no later one', async () => {
  const recorded: unknown[] = [];
  const scripted = scriptActivities({
    overrides: { finishOperation: async (input) => void recorded.push(input.events) },
  });
  await withTestCluster('wake-events', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const events = { first: [{ kind: 'declaration' as const, because: 'any words' }], more: 0 };
    await testCluster.client.workflow
      .getHandle(clusterWorkflowId(testCluster.cluster))
      .signal(wake, { because: 'any words', events });
    await until('the operation is recorded', async () => recorded[0]);
    await testCluster.waitForTicket(await testCluster.request());
    expect(scripted.looks.map((look) => look.events)).toEqual([undefined, events, undefined]);
    expect(recorded).toEqual([events]);
  });
});

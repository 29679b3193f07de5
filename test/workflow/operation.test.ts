import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { operationWorkflowId } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { nodeAttributesStep, nothingToDo, scriptActivities, decisionWithSteps } from './script.ts';
import { withTestCluster, until } from './test-cluster.ts';

const vaultSealedError = () =>
  new CkeError({ code: 'VaultSealed', message: 'Vault is sealed', fix: 'vault operator unseal', remedy: 'retry' });

const crashLoopError = (node: string) =>
  new CkeError({ code: 'CrashLoop', message: `kubelet on ${node} keeps dying`, node, remedy: 'never' });

const nodeNames = (count: number) => Array.from({ length: count }, (_, index) => `node-${index + 1}`);

describe('an operation', () => {
  test('on a paused cluster does nothing and reports the pause', async () => {
    const paused = { by: 'alice', because: 'a move of the data centre' };
    const scripted = scriptActivities({
      look: () => ({ ...decisionWithSteps(nodeAttributesStep(['cp-1'])), paused }),
    });
    await withTestCluster('paused', scripted, async (testCluster) => {
      const status = await testCluster.waitForTicket(await testCluster.request());
      expect(status.lastReport).toMatchObject({ outcome: 'paused', done: [] });
      expect(scripted.calls).toEqual([]);
      await recordHistory({ type: 'reconcile', name: 'paused', workflowId: operationWorkflowId(testCluster.cluster) });
    });
  });

  test('skips a failed step in later rounds, but only on the node where the step failed', async () => {
    const scripted = scriptActivities({
      look: (look) => (look === 1 ? decisionWithSteps(nodeAttributesStep(['cp-1', 'cp-2', 'cp-3'])) : {}),
      step: async ({ node }) => {
        if (node === 'cp-2') throw crashLoopError(node);
      },
    });
    await withTestCluster('set-aside', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      const titles = ['cp-1', 'cp-3'].map((node) => `update attributes of ${node}: a label is missing`);
      expect(lastReport).toMatchObject({
        outcome: 'failed',
        done: titles,
        failed: [{ code: 'CrashLoop', kind: 'update-node-attributes', nodes: ['cp-2'] }],
      });
      expect(scripted.looks[0]?.setAside).toEqual([]);
      expect(scripted.looks[1]?.setAside).toMatchObject([{ step: 'update-node-attributes', node: 'cp-2' }]);
      await recordHistory({
        type: 'reconcile',
        name: 'one-unit-fails',
        workflowId: operationWorkflowId(testCluster.cluster),
      });
    });
  });

  test('retries while Vault is sealed, fails with VaultSealed, and is started again by the entity workflow', async () => {
    const scripted = scriptActivities({
      look: (look) => (look === 1 || look === 3 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
      step: async () => {
        if (scripted.looks.length < 3) throw vaultSealedError();
      },
    });
    await withTestCluster('sealed', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport?.outcome).toBe('failed');
      expect(lastReport?.failed).toEqual([
        {
          step: 'update attributes of cp-1: a label is missing',
          code: 'VaultSealed',
          message: 'Vault is sealed',
          kind: 'update-node-attributes',
          nodes: ['cp-1'],
        },
      ]);
      expect(scripted.calls).toHaveLength(4);
      await recordHistory({
        type: 'reconcile',
        name: 'vault-sealed',
        workflowId: operationWorkflowId(testCluster.cluster),
      });
      await until('the operation is repeated', async () =>
        (await testCluster.status()).lastReport?.outcome === 'converged' ? true : undefined,
      );
      expect(scripted.calls).toHaveLength(5);
    });
  });

  test('gives up on a step that repeatedly has no effect on its node', async () => {
    const scripted = scriptActivities({
      look: (_look, { setAside }) => (setAside.length === 0 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
    });
    await withTestCluster('fruitless', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport?.outcome).toBe('failed');
      expect(lastReport?.failed[0]?.message).toContain('but still needed');
      expect(scripted.calls).toHaveLength(4);
    });
  });

  test('keeps observing for a while if the plan has no steps and only waits for a component', async () => {
    const waits = [{ on: 'kubelet on cp-1', because: 'it has just started' }];
    const scripted = scriptActivities({ look: (look) => (look < 4 ? { plan: { ...nothingToDo, waits } } : {}) });
    await withTestCluster('waiting', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'converged', rounds: 4 });
      await recordHistory({ type: 'reconcile', name: 'waiting', workflowId: operationWorkflowId(testCluster.cluster) });
    });
  });

  test('continues as new after a few rounds when its history is long', async () => {
    const scripted = scriptActivities({
      look: (look) => (look <= 5 ? decisionWithSteps(nodeAttributesStep(nodeNames(12), `reason ${look}`)) : {}),
    });
    await withTestCluster('long-rounds', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'converged', rounds: 6 });
      const { historyLength } = await testCluster.client.workflow
        .getHandle(operationWorkflowId(testCluster.cluster))
        .describe();
      // Without continue-as-new, the history would have at least 180 events: three for each of the 60 activities.
      expect(historyLength).toBeLessThan(180);
    });
  });

  test('that has nothing to do leaves the previous operation’s steps in the status', async () => {
    const scripted = scriptActivities({
      look: (look) => (look === 1 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
    });
    await withTestCluster('last-work', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      const { lastReport, lastWork } = await testCluster.waitForTicket(await testCluster.request());
      expect([lastReport?.done, lastWork?.done]).toEqual([[], ['update attributes of cp-1: a label is missing']]);
    });
  });

  test('keeps all its state across continue-as-new', async () => {
    const scripted = scriptActivities({
      look: (look) =>
        look <= 45
          ? decisionWithSteps(nodeAttributesStep(look === 1 ? ['cp-1', 'cp-2'] : ['cp-1'], `reason ${look}`))
          : {},
      step: async ({ node }) => {
        if (node === 'cp-2') throw crashLoopError(node);
      },
    });
    await withTestCluster('many-rounds', scripted, async (testCluster) => {
      const ticket = await testCluster.request();
      const operation = testCluster.client.workflow.getHandle(operationWorkflowId(testCluster.cluster));
      const { runId } = await until('the operation has begun', () => operation.describe().catch(() => undefined));
      const { lastReport } = await testCluster.waitForTicket(ticket);
      expect((await operation.describe()).runId).not.toBe(runId);
      expect(lastReport).toMatchObject({ outcome: 'failed', rounds: 46, epoch: 1, failed: [{ code: 'CrashLoop' }] });
      expect(lastReport?.done).toHaveLength(45);
      expect(scripted.looks.at(-1)).toMatchObject({ epoch: 1, setAside: [{ node: 'cp-2' }] });
      await recordHistory({
        type: 'reconcile',
        name: 'many-rounds-first-run',
        workflowId: operationWorkflowId(testCluster.cluster),
        runId,
      });
      await recordHistory({
        type: 'reconcile',
        name: 'many-rounds-last-run',
        workflowId: operationWorkflowId(testCluster.cluster),
      });
    });
  });
});

describe('a step on many nodes', () => {
  test.each([
    [50, 0],
    [51, 2],
    [1000, 20],
  ])('%i nodes: %i child workflows', async (count, children) => {
    const scripted = scriptActivities({
      look: (look) => ({ lanes: 200, ...(look === 1 && decisionWithSteps(nodeAttributesStep(nodeNames(count)))) }),
    });
    await withTestCluster(`fleet-${count}`, scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'converged', failed: [] });
      expect(new Set(scripted.calls).size).toBe(count);
      const operation = testCluster.client.workflow.getHandle(operationWorkflowId(testCluster.cluster));
      const events = (await operation.fetchHistory()).events ?? [];
      expect(events.filter(({ childWorkflowExecutionCompletedEventAttributes: ended }) => ended)).toHaveLength(
        children,
      );
      expect(events.length).toBeLessThan(1_000);
      if (count !== 51) return;
      await recordHistory({ type: 'reconcile', name: 'batches', workflowId: operationWorkflowId(testCluster.cluster) });
      await recordHistory({
        type: 'batch',
        name: 'second-of-two',
        workflowId: `${operationWorkflowId(testCluster.cluster)}/1/round-1/step-0/batch-1`,
      });
    });
  });

  test('all batches together stay within the operation’s concurrency limit (lanes)', async () => {
    let [running, maxRunning] = [0, 0];
    const scripted = scriptActivities({
      look: (look) => ({ lanes: 2, ...(look === 1 && decisionWithSteps(nodeAttributesStep(nodeNames(160)))) }),
      step: async () => {
        running += 1;
        maxRunning = Math.max(maxRunning, running);
        await new Promise((resolve) => setTimeout(resolve, 5));
        running -= 1;
      },
    });
    await withTestCluster('fleet-on-two-lanes', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'converged', failed: [] });
      expect(scripted.calls).toHaveLength(160);
      expect(maxRunning).toBeLessThanOrEqual(2);
    });
  });

  test('when a whole batch is terminated, only the nodes of that batch are set aside', async () => {
    let terminateBatch = async (): Promise<unknown> => undefined;
    const scripted = scriptActivities({
      look: (look) => ({ lanes: 200, ...(look === 1 && decisionWithSteps(nodeAttributesStep(nodeNames(120)))) }),
      step: async ({ node }) => {
        if (node === 'node-77') await terminateBatch();
      },
    });
    await withTestCluster('fleet-without-a-batch', scripted, async (testCluster) => {
      const batch = `${operationWorkflowId(testCluster.cluster)}/1/round-1/step-0/batch-1`;
      terminateBatch = () => testCluster.client.workflow.getHandle(batch).terminate('somebody ended it');
      await testCluster.waitForTicket(await testCluster.request());
      const setAsideNodes = (scripted.looks[1]?.setAside ?? []).map(({ node }) => node);
      expect(setAsideNodes).toHaveLength(50);
      expect(setAsideNodes).toContain('node-77');
      expect(setAsideNodes).not.toContain('node-1');
    });
  });

  test('a failure on one node of a batch sets aside only that node', async () => {
    const scripted = scriptActivities({
      look: (look) => ({ lanes: 200, ...(look === 1 && decisionWithSteps(nodeAttributesStep(nodeNames(120)))) }),
      step: async ({ node }) => {
        if (node === 'node-77') throw crashLoopError(node);
      },
    });
    await withTestCluster('fleet-with-a-failure', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport?.failed).toMatchObject([{ code: 'CrashLoop', message: 'kubelet on node-77 keeps dying' }]);
      expect(scripted.looks[1]?.setAside).toMatchObject([{ node: 'node-77' }]);
      expect(scripted.calls).toHaveLength(120);
    });
  });
});

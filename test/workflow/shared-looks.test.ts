import { Context } from '@temporalio/activity';
import { NativeConnection } from '@temporalio/worker';
import { expect, inject, test } from 'vitest';
import { serveQueue } from '../../worker/temporal.ts';
import { clusterWorkflowId, operationWorkflowId, wake, watchQueue } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { scriptActivities } from './script.ts';
import { withTestCluster, until } from './test-cluster.ts';

/** A cluster whose nodes are observed in three groups, called shares. Observing the second share fails. */
function largeCluster() {
  const queues: string[] = [];
  const scripted = scriptActivities({
    look: () => {
      queues.push(Context.current().info.taskQueue);
      return { shares: 3 };
    },
    overrides: {
      lookAtShare: async ({ share }) => (share === 1 ? Promise.reject(new Error('it broke')) : [`digest-${share}`]),
    },
  });
  return { scripted, queues };
}

test('Temporal workers share the observation of a large cluster; the worker that runs the watch computes the plan', async () => {
  const { scripted, queues } = largeCluster();
  await withTestCluster('shared', scripted, async (testCluster) => {
    const connection = await NativeConnection.connect({ address: inject('temporalAddress') });
    const watch = new AbortController();
    const taskQueue = watchQueue('shared');
    const { activities, looks } = scripted;
    const serving = serveQueue({ connection, namespace: 'default', taskQueue, activities }, watch.signal);
    try {
      // On a busy machine, the worker may start polling the watch's task queue late, so repeat the request.
      await until('the worker that runs the watch computes the plan', async () => {
        await testCluster.waitForTicket(await testCluster.request());
        return queues.at(-1) === taskQueue || undefined;
      });
      expect(looks.at(-1)?.nodeDigests).toEqual(['digest-0', 'digest-2']);
      await recordHistory({ type: 'reconcile', name: 'shared-look', workflowId: operationWorkflowId('shared') });
      await testCluster.client.workflow
        .getHandle(clusterWorkflowId('shared'))
        .signal(wake, { because: 'a container died' });
      const afterEvent = await until('the next look', async () => looks.find((one) => one.requestedBy === 'event'));
      expect(afterEvent.nodeDigests).toBeUndefined();
    } finally {
      watch.abort();
      await serving;
      await connection.close();
    }
  });
});

test('if a large cluster has no watch, any Temporal worker may compute its plan', async () => {
  const { scripted, queues } = largeCluster();
  await withTestCluster('unwatched', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
    expect(lastReport?.outcome).toBe('converged');
    expect(queues).toEqual(['unwatched', 'unwatched']);
  });
});

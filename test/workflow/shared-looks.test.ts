import { Context } from '@temporalio/activity';
import { NativeConnection } from '@temporalio/worker';
import { expect, inject, test } from 'vitest';
import { serveQueue } from '../../worker/temporal.ts';
import { clusterWorkflowId, operationWorkflowId, wake, watchQueue } from '../../workflows/contracts.ts';
import { record } from './record.ts';
import { perform } from './script.ts';
import { onStage, until } from './stage.ts';

/** A cluster of three shares, of which the second can't be looked at. */
function largeCluster() {
  const queues: string[] = [];
  const performance = perform({
    look: () => {
      queues.push(Context.current().info.taskQueue);
      return { shares: 3 };
    },
    others: {
      lookAtShare: async ({ share }) => (share === 1 ? Promise.reject(new Error('it broke')) : [`digest-${share}`]),
    },
  });
  return { performance, queues };
}

test('all workers look at the shares of a large cluster, and the one that watches it decides', async () => {
  const { performance, queues } = largeCluster();
  await onStage('shared', performance, async (stage) => {
    const connection = await NativeConnection.connect({ address: inject('temporalAddress') });
    const watch = new AbortController();
    const taskQueue = watchQueue('shared');
    const { activities, looks } = performance;
    const serving = serveQueue({ connection, namespace: 'default', taskQueue, activities }, watch.signal);
    try {
      // On a busy machine the second queue may not be polled in time at first.
      await until('the watching worker decides', async () => {
        await stage.done(await stage.request());
        return queues.at(-1) === taskQueue || undefined;
      });
      expect(looks.at(-1)?.nodeDigests).toEqual(['digest-0', 'digest-2']);
      await record({ type: 'reconcile', name: 'shared-look', workflowId: operationWorkflowId('shared') });
      await stage.client.workflow.getHandle(clusterWorkflowId('shared')).signal(wake, { because: 'a container died' });
      const afterEvent = await until('the next look', async () => looks.find((one) => one.requestedBy === 'event'));
      expect(afterEvent.nodeDigests).toBeUndefined();
    } finally {
      watch.abort();
      await serving;
      await connection.close();
    }
  });
});

test('any worker decides for a large cluster that nobody watches', async () => {
  const { performance, queues } = largeCluster();
  await onStage('unwatched', performance, async (stage) => {
    await stage.done(await stage.request());
    const { lastReport } = await stage.done(await stage.request());
    expect(lastReport?.outcome).toBe('converged');
    expect(queues).toEqual(['unwatched', 'unwatched']);
  });
});

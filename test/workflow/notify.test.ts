import { expect, test } from 'vitest';
import type { WebhookNotification } from '../../activities/contracts/operations.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Plan } from '../../cluster/plan.ts';
import { clusterWorkflowId } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { nothingToDo, scriptActivities } from './script.ts';
import { withTestCluster, until } from './test-cluster.ts';

const webhooks = [
  { name: 'chat', events: ['blocked', 'converged'] },
  { name: 'pager', events: ['failed'] },
] as const;
const blocked: Plan = {
  ...nothingToDo,
  phase: 'waiting',
  blockers: [{ gate: 'I-01', code: 'QuorumAtRisk', because: '1 of 3 voters is in sync', fix: 'bring cp-2 back' }],
};
const subscriptions = webhooks.map(({ name, events }) => ({ name, events: [...events] }));

test('a blocker and its resolution each cause one notification, and a failing webhook does not hold up the cluster', async () => {
  const delivered: WebhookNotification[] = [];
  let attempts = 0;
  const scripted = scriptActivities({
    look: (look) => ({ plan: look <= 2 ? blocked : nothingToDo, webhooks: subscriptions }),
    overrides: {
      tellWebhook: async (call) => {
        attempts += 1;
        if (attempts === 1)
          throw new CkeError({ code: 'NotificationFailed', message: 'the webhook chat answered 503', remedy: 'retry' });
        delivered.push(call);
      },
    },
  });
  await withTestCluster('tells', scripted, async (testCluster) => {
    const first = await testCluster.waitForTicket(await testCluster.request());
    expect(first.lastReport?.outcome).toBe('blocked');
    expect(delivered).toEqual([]);
    await testCluster.waitForTicket(await testCluster.request());
    const last = await testCluster.waitForTicket(await testCluster.request());
    expect(last.lastReport?.outcome).toBe('converged');
    await until('both notifications are sent', async () => (delivered.length === 2 ? delivered : undefined));
    const messages = delivered.map(({ webhook, story }) => `${webhook}: ${story.event}: ${story.lines.join()}`).sort();
    expect(messages).toEqual([
      'chat: blocked: 1 of 3 voters is in sync — bring cp-2 back',
      'chat: converged: declaration revision 1',
    ]);
    expect(attempts).toBe(3);
    await recordHistory({
      type: 'clusterWorkflow',
      name: 'tells-people',
      workflowId: clusterWorkflowId(testCluster.cluster),
    });
  });
});

test('without webhooks, no notification workflow is started', async () => {
  const scripted = scriptActivities({ look: () => ({ plan: blocked }) });
  await withTestCluster('tells-nobody', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const history = await testCluster.client.workflow.getHandle(clusterWorkflowId(testCluster.cluster)).fetchHistory();
    const started = (history.events ?? []).flatMap((event) => {
      const type = event.startChildWorkflowExecutionInitiatedEventAttributes?.workflowType?.name;
      return type == null ? [] : [type];
    });
    expect(started.filter((type) => type !== 'watch')).toEqual(['reconcile']);
  });
});

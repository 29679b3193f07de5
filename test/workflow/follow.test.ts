import { expect, test, vi } from 'vitest';
import { follow } from '../../client/reconcile/follow.ts';
import { clusterWorkflowId, operationWorkflowId } from '../../workflows/contracts.ts';
import { nodeAttributesStep, scriptActivities, decisionWithSteps } from './script.ts';
import { gate, withTestCluster, until } from './test-cluster.ts';

test('following a request reports the steps of every operation, and does not keep querying the cluster workflow', async () => {
  const gates = { 'cp-1': gate(), 'cp-2': gate() };
  const scripted = scriptActivities({
    look: (look) => (look % 2 === 1 ? decisionWithSteps(nodeAttributesStep([look === 1 ? 'cp-1' : 'cp-2'])) : {}),
    step: ({ node }) => gates[node as keyof typeof gates].opened,
  });
  await withTestCluster('followed', scripted, async (testCluster) => {
    const { client, cluster } = testCluster;
    await testCluster.request('an event');
    await until('the first operation runs', async () => scripted.calls[0]);
    const getHandleSpy = vi.spyOn(client.workflow, 'getHandle');
    const pollCount = (id: string) => getHandleSpy.mock.calls.filter(([one]) => one === id).length;
    const waitForSeveralPolls = (before = pollCount(operationWorkflowId(cluster))) =>
      until(
        'the operation was polled several times',
        async () => pollCount(operationWorkflowId(cluster)) > before + 6 || undefined,
      );
    const following = follow(client, cluster, await testCluster.request('a person'));
    await waitForSeveralPolls();
    expect(pollCount(clusterWorkflowId(cluster))).toBe(1);
    gates['cp-1'].open();
    await until('the second operation runs', async () => scripted.calls[1]);
    await waitForSeveralPolls();
    gates['cp-2'].open();
    const { report } = (await following) as Extract<Awaited<typeof following>, { ended: 'done' }>;
    expect(report.done).toHaveLength(2);
    expect(report.durationMs).toBeGreaterThan(0);
  });
});

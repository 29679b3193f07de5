import { WorkflowFailedError } from '@temporalio/client';
import { expect, test } from 'vitest';
import { cancelledByText, startCampaign, stateOfCampaign } from '../../client/session/campaign.ts';
import type { RepairCheckResult, RepairOrder } from '../../activities/contracts/campaigns.ts';
import {
  rebootWorkflowId,
  repairProgress,
  repairWorkflowId,
  taskQueue as clientTaskQueue,
} from '../../workflows/contracts.ts';
import type { repairNode } from '../../workflows/index.ts';
import { scriptActivities } from './script.ts';
import { withTestCluster, until, type TestCluster } from './test-cluster.ts';

/** Starts the workflow the way `cke-client repair add worker-1 …` does. */
const startRepairWorkflow = ({ client, cluster, taskQueue }: TestCluster) =>
  client.workflow.start<(input: RepairOrder) => ReturnType<typeof repairNode>>('repairNode', {
    workflowId: repairWorkflowId(cluster, 'worker-1'),
    taskQueue,
    args: [{ cluster, machine: 'worker-1', operation: 'reset', machineType: 'a', by: 'alice' }],
  });

test('a repair is recorded once, triggers a reconcile, and is polled until it is over', async () => {
  const requested: string[] = [];
  const stages: RepairCheckResult['stage'][] = ['repairing', 'failed'];
  const scripted = scriptActivities({
    overrides: {
      askForRepair: async ({ machine }) => void requested.push(machine),
      lookAtRepair: async () => ({ stage: stages.shift() ?? 'deleted', because: 'no power', isNext: false }),
    },
  });
  await withTestCluster('repaired', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const handle = await startRepairWorkflow(testCluster);
    expect(await handle.result()).toEqual({ stage: 'failed', because: 'no power' });
    expect(requested).toEqual(['worker-1']);
    await until('the repair triggers an operation', async () => scripted.looks[1]);
  });
});

test('a person who cancels the workflow cancels the repair', async () => {
  const cancelled: string[] = [];
  const scripted = scriptActivities({
    overrides: {
      askForRepair: async () => undefined,
      lookAtRepair: async () => ({ stage: 'queued', because: 'worker-2 first', isNext: false }),
      cancelRepair: async ({ machine }) => void cancelled.push(machine),
    },
  });
  await withTestCluster('repair-cancelled', scripted, async (testCluster) => {
    await testCluster.waitForTicket(await testCluster.request());
    const handle = await startRepairWorkflow(testCluster);
    await until('the repair is queued', async () =>
      (await handle.query(repairProgress)).stage === 'queued' ? true : undefined,
    );
    await handle.cancel();
    await expect(handle.result()).rejects.toBeInstanceOf(WorkflowFailedError);
    expect(cancelled).toEqual(['worker-1']);
  });
});

test('a repeated reboot or repair request is recorded even while the first request’s workflow is still running', async () => {
  const requested: string[] = [];
  const queued = { stage: 'queued', because: 'worker-2 first', isNext: false } as const;
  const scripted = scriptActivities({
    overrides: {
      askForReboot: async ({ node }) => void requested.push(`reboot ${node}`),
      askForRepair: async ({ machine }) => void requested.push(`repair ${machine}`),
      lookAtReboot: async () => queued,
      lookAtRepair: async () => queued,
      cancelReboot: async () => undefined,
    },
  });
  await withTestCluster(clientTaskQueue, scripted, async ({ client, cluster, ...testCluster }) => {
    await testCluster.waitForTicket(await testCluster.request());
    const workflowId = rebootWorkflowId(cluster, 'w-1');
    expect(await stateOfCampaign(client, workflowId), 'before any reboot is requested').toBe('over');
    for (const times of [1, 2]) {
      await startCampaign(client, 'rebootNode', { cluster, node: 'w-1', by: 'alice' });
      await startCampaign(client, 'repairNode', {
        cluster,
        machine: 'w-2',
        operation: 'reset',
        machineType: 'a',
        by: 'alice',
      });
      await until('both requests are recorded', async () => (requested.length === 2 * times ? true : undefined));
    }
    expect(requested.toSorted()).toEqual(['reboot w-1', 'reboot w-1', 'repair w-2', 'repair w-2']);
    expect(await stateOfCampaign(client, workflowId)).toBe('running');
    await client.workflow.getHandle(workflowId).cancel();
    expect(await stateOfCampaign(client, workflowId)).toBe('cancelled');
    await client.workflow.getHandle(workflowId).result().catch(String);
    expect(await cancelledByText(client, workflowId)).toBe(`cancelled by ${client.options.identity}`);
    expect(await stateOfCampaign(client, workflowId)).toBe('cancelled');
    await client.workflow.getHandle(repairWorkflowId(cluster, 'w-2')).terminate();
  });
});

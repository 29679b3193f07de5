import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import * as wf from '@temporalio/workflow';
import type { RepairOrder } from '../../activities/contracts/campaigns.ts';
import type { InventoryOrder, TemplateOrder } from '../../activities/contracts/inventory.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { inventoryWorkflowId, repairWorkflowId, searchAttributes } from '../contracts.ts';
import { complaintOfFailure } from '../failures.ts';
import { inventoryActivities } from '../proxies.ts';
import { repairNode } from '../maintenance/repair-node.workflow.ts';
import { sendNotifications } from '../notifications/send-notifications.ts';

/**
 * Generates the next declaration of a cluster from its inventory. Started by the Temporal Schedule `cluster/<name>/inventory` and by
 * `cke-client inventory run`. The cluster's entity workflow detects the new revision, so no signal is sent.
 */
export async function applyInventory(input: InventoryOrder): Promise<InventoryRun> {
  const { cluster } = input;
  const order = isStartedByPerson(cluster) ? input : { cluster };
  try {
    const { run, repairs = [], ...notification } = await inventoryActivities.applyInventory(order);
    await sendNotifications({ cluster, ...notification });
    // This loop must stay last, so that histories recorded by an older release still replay.
    for (const repair of repairs) await startRepairWorkflow(repair);
    return run;
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    const { message, got } = complaintOfFailure(error);
    const because = got === undefined ? message : `${message}: ${got}`;
    await sendNotifications({ cluster, ...(await inventoryActivities.recordFailedInventory({ cluster, because })) });
    throw error;
  }
}

/**
 * Whether a person started this run. Checks the workflow id, which ends in a timestamp for scheduled runs. The input does not show
 * the difference, because a scheduled run's input also names a person: the creator of the schedule.
 */
const isStartedByPerson = (cluster: string): boolean => wf.workflowInfo().workflowId === inventoryWorkflowId(cluster);

/**
 * Starts the workflow that tracks a repair queued by the inventory run, and does not wait for that workflow. The repair then appears in
 * Temporal's Web UI, like a repair that a person requested.
 */
async function startRepairWorkflow(order: RepairOrder): Promise<void> {
  const { cluster, machine, operation, by } = order;
  try {
    await wf.startChild(repairNode, {
      workflowId: repairWorkflowId(cluster, machine),
      args: [{ ...order, carried: { stage: 'queued', because: `${by} asked` } }],
      parentClosePolicy: 'ABANDON',
      staticSummary: inMarkdown`repair ${machine}: ${operation}`,
      typedSearchAttributes: [{ key: searchAttributes.cluster, value: cluster }],
    });
  } catch (error) {
    // The workflow of an earlier repair of this machine is still running, and will track the new repair too.
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  }
}

/** Returns the changes that an inventory run would make, without making them. Started by `cke-client inventory plan`. */
export async function planFromInventory(order: InventoryOrder): Promise<InventoryRun> {
  return inventoryActivities.planFromInventory(order);
}

/**
 * Like `planFromInventory`, but uses a template that is not stored. Started by `cke-client inventory plan TEMPLATE`. The Temporal
 * worker runs the template's command, so only people who may set a template may start this workflow. Rights are granted per workflow type,
 * which is why this is a separate type.
 */
export async function planFromTemplate(order: TemplateOrder): Promise<InventoryRun> {
  return inventoryActivities.planFromTemplate(order);
}

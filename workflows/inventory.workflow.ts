import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import * as wf from '@temporalio/workflow';
import type { RepairOrder } from '../activities/contracts/campaigns.ts';
import type { InventoryOrder, TemplateOrder } from '../activities/contracts/inventory.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import type { InventoryRun } from '../cluster/inventory/inventory-run.ts';
import { inventoryWorkflowId, repairWorkflowId, searchAttributes } from './contracts.ts';
import { complaintOfFailure } from './failures.ts';
import { inventoryActivities } from './proxies.ts';
import { repairNode } from './repair-node.workflow.ts';
import { tell } from './tell.ts';

/**
 * Generates the next declaration of a cluster from its inventory. Started by the Temporal Schedule `cluster/<name>/inventory` and by
 * `cke-client inventory run`. The cluster's entity notices the new revision by itself.
 */
export async function applyInventory(given: InventoryOrder): Promise<InventoryRun> {
  const { cluster } = given;
  const order = isOfPerson(cluster) ? given : { cluster };
  try {
    const { run, repairs = [], ...news } = await inventoryActivities.applyInventory(order);
    await tell({ cluster, ...news });
    // Comes last, so that runs of an older release can be replayed.
    for (const repair of repairs) await followRepair(repair);
    return run;
  } catch (error) {
    if (wf.isCancellation(error)) throw error;
    const { message, got } = complaintOfFailure(error);
    const because = got === undefined ? message : `${message}: ${got}`;
    await tell({ cluster, ...(await inventoryActivities.recordFailedInventory({ cluster, because })) });
    throw error;
  }
}

/**
 * Whether a person has started this run. Runs of the schedule have a time at the end of their id. Their input names a person too, but only
 * the one who created the schedule.
 */
const isOfPerson = (cluster: string): boolean => wf.workflowInfo().workflowId === inventoryWorkflowId(cluster);

/**
 * Starts the workflow that follows a recorded repair, so that the repair has a page in the Web UI, as if a person had requested it. Does
 * not wait for that workflow.
 */
async function followRepair(order: RepairOrder): Promise<void> {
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
    // The workflow of an earlier repair of this machine still runs, and will follow the new repair.
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  }
}

/** What an inventory run would change. Started by `cke-client inventory plan`; changes nothing. */
export async function planFromInventory(order: InventoryOrder): Promise<InventoryRun> {
  return inventoryActivities.planFromInventory(order);
}

/**
 * Like `planFromInventory`, for a template that is not stored. Started by `cke-client inventory plan TEMPLATE`. A separate workflow type,
 * because it makes the worker run the template's command: only people who may set a template may start it.
 */
export async function planFromTemplate(order: TemplateOrder): Promise<InventoryRun> {
  return inventoryActivities.planFromTemplate(order);
}

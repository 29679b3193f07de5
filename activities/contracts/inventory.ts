import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { Notification, Subscription } from '../../cluster/notifications/notification.ts';
import type { RepairOrder } from './campaigns.ts';

export interface InventoryOrder {
  cluster: string;
  /** Who requested the run, such as `alice@bastion`. Absent for a scheduled run, which never builds a new cluster. */
  by?: string;
  /** Fingerprint of the node removals that were held back for approval, and that `by` now approves. */
  approved?: string;
}

/** A request by the person `by` to preview the effect of an inventory template, without storing the template. */
export interface TemplateOrder {
  cluster: string;
  by: string;
  /** The text of the template. */
  text: string;
}

/** The result of an inventory run, with the notifications to send (`stories`) and the webhooks that may subscribe to them. */
export interface InventoryRunResult {
  run: InventoryRun;
  stories: Notification[];
  webhooks: Subscription[];
}

export interface InventoryActivities {
  /** A dry run: returns what `applyInventory` would change. */
  planFromInventory(input: InventoryOrder): Promise<InventoryRun>;
  /**
   * Like `planFromInventory`, but for a template that is not stored. Reads the machines from the template's inventory source, which
   * may be a command.
   */
  planFromTemplate(input: TemplateOrder): Promise<InventoryRun>;
  /**
   * Generates the declaration from the inventory, accepts it as the next revision, and records the run. `repairs` lists the machines that
   * the run added to the repair queue, and is absent when there are none.
   */
  applyInventory(input: InventoryOrder): Promise<InventoryRunResult & { repairs?: RepairOrder[] }>;
  /** Records that the inventory could not be read. */
  recordFailedInventory(input: { cluster: string; because: string }): Promise<InventoryRunResult>;
}

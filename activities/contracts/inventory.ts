import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { Story, Subscription } from '../../cluster/notification.ts';
import type { RepairOrder } from './campaigns.ts';

export interface InventoryOrder {
  cluster: string;
  /** Who requested the run, such as `alice@bastion`. Absent for a scheduled run, which never builds a new cluster. */
  by?: string;
  /** Fingerprint of the withheld node removals that `by` approves. */
  approved?: string;
}

/** A template that is not stored, and the person who wants to know what it would do. */
export interface TemplateOrder {
  cluster: string;
  by: string;
  text: string;
}

/** The notifications to send after a run, and the webhooks that may want them. */
export interface InventoryNews {
  run: InventoryRun;
  stories: Story[];
  webhooks: Subscription[];
}

export interface InventoryActivities {
  /** Returns what `applyInventory` would change, and changes nothing. */
  planFromInventory(input: InventoryOrder): Promise<InventoryRun>;
  /** Like `planFromInventory`, for a template that is not stored. Queries the template's inventory, which may run a command. */
  planFromTemplate(input: TemplateOrder): Promise<InventoryRun>;
  /**
   * Generates the declaration from the inventory, accepts it as the next revision, and records the run. `repairs` lists the machines that
   * the run added to the repair queue, and is absent when there are none.
   */
  applyInventory(input: InventoryOrder): Promise<InventoryNews & { repairs?: RepairOrder[] }>;
  /** Records that the inventory could not be read. */
  recordFailedInventory(input: { cluster: string; because: string }): Promise<InventoryNews>;
}

import type { Notification } from '../notifications/notification.ts';
import type { InventoryRefusal, WithheldRemovals } from './next-nodes.ts';

/** Result of one inventory run, which reads the machine inventory and derives the declared nodes from it. `at` is a time in RFC 3339. */
export type InventoryRun =
  | InventoryChange
  | { at: string; outcome: 'refused'; refusal: InventoryRefusal }
  | { at: string; outcome: 'failed'; because: string };

export interface InventoryChange {
  at: string;
  outcome: 'changed' | 'unchanged';
  /** Number of machines in the inventory. */
  machines: number;
  /** The reasons why the declaration changes, one sentence per reason. */
  reasons: string[];
  /** The revision of the declaration that was accepted; absent if none was accepted, for example in `inventory plan`. */
  revision?: number;
  /** Node removals that wait for approval. `fingerprint` identifies exactly these nodes. */
  withheld?: WithheldRemovals & { fingerprint: string };
  /**
   * `added` lists the machines added to the repair queue. If the machines don't all fit, none is added, and `tooMany` is the number of
   * entries by which the queue would exceed its limit. Absent if no machine has to be added.
   */
  repairs?: { added: string[]; tooMany: number };
}

/** Whether the run's result needs no action from a person. */
export function needsNoAction(run: InventoryRun): boolean {
  return (run.outcome === 'changed' || run.outcome === 'unchanged') && run.withheld === undefined;
}

/** The notifications to send about a run. Omits a notification that the previous run already caused. */
export function inventoryNotifications(
  cluster: string,
  run: InventoryRun,
  previousRun: InventoryRun | undefined,
): Notification[] {
  const notification = runNotification(cluster, run);
  if (notification === undefined) return [];
  const previousKeys = previousRun && runNotification(cluster, previousRun)?.keys;
  return JSON.stringify(previousKeys) === JSON.stringify(notification.keys) ? [] : [notification];
}

function runNotification(cluster: string, run: InventoryRun): Notification | undefined {
  if (run.outcome === 'failed')
    return {
      event: 'failed',
      keys: ['inventory'],
      title: `${cluster}: the inventory was not read`,
      lines: [run.because],
    };
  if (run.outcome === 'refused') {
    const { message, got, want, fix } = run.refusal;
    const lines = [`${message}: ${got}; want ${want} — ${fix}`];
    return {
      event: 'blocked',
      keys: [message],
      title: `${cluster}: the inventory run was refused, so the declaration is unchanged`,
      lines,
    };
  }
  if (run.withheld === undefined) return undefined;
  const { fingerprint, nodes, because } = run.withheld;
  return {
    event: 'approval-needed',
    keys: [fingerprint],
    title: `${cluster}: the removal of ${nodes.length} worker nodes needs approval`,
    lines: [...because, `cke-client inventory run --approve ${fingerprint} --cluster ${cluster}`],
  };
}

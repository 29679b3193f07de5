import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { parseAcceptedTemplate } from '../../cluster/declaration/inventory-template.ts';
import { inventoryNotifications, type InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import { wantedRepairs } from '../../cluster/inventory/wanted-repairs.ts';
import { subscriptionsOf } from '../../cluster/notifications/notification.ts';
import type { RepairOrder } from '../contracts/campaigns.ts';
import type { InventoryActivities, InventoryRunResult, TemplateOrder } from '../contracts/inventory.ts';
import type { Store } from '../store/store.ts';
import { proposeDeclaration, type InventoryDeps } from './propose.ts';

/** Activities that generate the next declaration from an inventory's machines. They don't change the cluster: the reconcile loop does. */
export function inventoryActivities(deps: InventoryDeps): InventoryActivities {
  const { declarations, inventory } = deps.store;

  const recordRunResult = async (cluster: string, run: InventoryRun): Promise<InventoryRunResult> => {
    const [previousRun, stored, latest] = await Promise.all([
      inventory.lastRun(cluster),
      inventory.template(cluster),
      declarations.get(cluster, 'latest'),
    ]);
    await inventory.recordRun(cluster, run);
    const template = parseAcceptedTemplate({ text: stored?.text ?? '' });
    // Webhooks are notified only if the cluster already has a declaration.
    const webhooks = template && latest ? subscriptionsOf(template.declaration) : [];
    return { run, stories: inventoryNotifications(cluster, run, previousRun), webhooks };
  };

  return {
    planFromInventory: async (order) => (await proposeDeclaration(deps, order)).run,

    planFromTemplate: async ({ cluster, by, text }) =>
      (await proposeDeclaration(withTemplate(deps, { by, text }), { cluster, by })).run,

    async applyInventory(order) {
      const { cluster, by: person = 'nobody', approved } = order;
      const { run, accept, fleet } = await proposeDeclaration(deps, order);
      const repairs = fleet && (await queueRepairs(deps.store, cluster, fleet));
      const by = approved === undefined ? 'inventory' : `inventory, approved by ${person}`;
      const revision = accept && (await declarations.put(cluster, accept.text, { by, ...accept.judged }));
      const effects = { ...(revision !== undefined && { revision }), ...(repairs && { repairs: repairs.asked }) };
      const succeeded = run.outcome === 'changed' || run.outcome === 'unchanged';
      const result = await recordRunResult(cluster, succeeded ? { ...run, ...effects } : run);
      return { ...result, ...(repairs && { repairs: repairs.orders }) };
    },

    recordFailedInventory: ({ cluster, because }) =>
      recordRunResult(cluster, { at: new Date().toISOString(), outcome: 'failed', because }),
  };
}

/**
 * Returns dependencies whose store behaves as if this template had just been set. The template then overrides all earlier manual edits of the
 * declaration.
 */
function withTemplate(deps: InventoryDeps, { by, text }: Omit<TemplateOrder, 'cluster'>): InventoryDeps {
  const template = async () => ({ text, by, replaces: Infinity, at: new Date().toISOString() });
  return { ...deps, store: { ...deps.store, inventory: { ...deps.store.inventory, template } } };
}

/**
 * Adds broken machines to the repair queue. If the queue would exceed `maximum_repair_queue_entries`, adds no machine, and
 * `asked.tooMany` is the number of entries over the limit.
 * `orders` has one repair order per added machine. An order names the machine by its node name, or by its address if it is not a node.
 * Returns undefined if no machine needs to be added.
 */
export async function queueRepairs(
  store: Pick<Store, 'records' | 'repairs'>,
  cluster: string,
  { machines, declaration }: { machines: Machine[]; declaration: Declaration },
): Promise<{ asked: { added: string[]; tooMany: number }; orders: RepairOrder[] } | undefined> {
  const maxEntries = declaration.constraints.maximum_repair_queue_entries;
  if (maxEntries === 0) return undefined;
  const { nodes = {}, reboots = {} } = await store.records.all(cluster);
  const nodeNameByAddress = new Map(Object.entries(nodes).map(([name, { address }]) => [address, name]));
  const wanted = wantedRepairs({
    machines,
    declaration,
    nodes: new Set(nodeNameByAddress.keys()),
    rebooting: new Set(
      Object.entries(reboots).flatMap(([node, { begun }]) => (begun ? (nodes[node]?.address ?? []) : [])),
    ),
  });
  const queued = await store.repairs.enqueueFromInventory(cluster, wanted, { most: maxEntries });
  if (queued.added.length + queued.tooMany === 0) return undefined;
  const orders = wanted
    .filter(({ address }) => queued.added.includes(address))
    .map(({ address, operation, machineType, by }) => {
      const machine = nodeNameByAddress.get(address) ?? address;
      return { cluster, machine, operation, machineType, by };
    });
  return { asked: queued, orders };
}

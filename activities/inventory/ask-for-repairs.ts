import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import { wantedRepairs } from '../../cluster/inventory/wanted-repairs.ts';
import type { RepairOrder } from '../contracts/campaigns.ts';
import type { Store } from '../store/store.ts';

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

import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import { wantedRepairs } from '../../cluster/inventory/wanted-repairs.ts';
import type { RepairOrder } from '../contracts/campaigns.ts';
import type { Store } from '../store/store.ts';

/**
 * Adds broken machines to the repair queue, while the queue has room. Returns the added machines as `orders`, by node name; undefined when
 * there is nothing to repair.
 */
export async function queueRepairs(
  store: Pick<Store, 'records' | 'repairs'>,
  cluster: string,
  { machines, declaration }: { machines: Machine[]; declaration: Declaration },
): Promise<{ asked: { added: string[]; tooMany: number }; orders: RepairOrder[] } | undefined> {
  const most = declaration.constraints.maximum_repair_queue_entries;
  if (most === 0) return undefined;
  const { nodes = {}, reboots = {} } = await store.records.all(cluster);
  const names = new Map(Object.entries(nodes).map(([name, { address }]) => [address, name]));
  const wishes = wantedRepairs({
    machines,
    declaration,
    nodes: new Set(names.keys()),
    rebooting: new Set(
      Object.entries(reboots).flatMap(([node, { begun }]) => (begun ? (nodes[node]?.address ?? []) : [])),
    ),
  });
  const asked = await store.repairs.askForInventory(cluster, wishes, { most });
  if (asked.added.length + asked.tooMany === 0) return undefined;
  const orders = wishes
    .filter(({ address }) => asked.added.includes(address))
    .map(({ address, operation, machineType, by }) => {
      const machine = names.get(address) ?? address;
      return { cluster, machine, operation, machineType, by };
    });
  return { asked, orders };
}

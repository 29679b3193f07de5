import type { Declaration } from '../declaration/declaration.ts';
import type { RepairRequest } from '../observation.ts';
import { bootTimeoutSeconds } from '../maintenance/reboot.ts';
import type { Machine } from './machine.ts';

interface RepairFacts {
  machines: readonly Machine[];
  declaration: Pick<Declaration, 'constraints' | 'repair'>;
  /** Addresses of the cluster's nodes. */
  nodes: ReadonlySet<string>;
  /** Addresses of nodes that are being rebooted. */
  rebooting: ReadonlySet<string>;
}

/**
 * Returns repair requests for the machines that the inventory reports as unhealthy or unreachable, if `repair.repair_procedures` has a
 * matching procedure. If an unreachable machine is being rebooted or is not a node yet, it may just be booting. The repair of such a
 * machine is requested only when it has been unreachable for the whole boot timeout.
 */
export function wantedRepairs({
  machines,
  declaration,
  nodes,
  rebooting,
}: RepairFacts): (RepairRequest & { source: 'inventory' })[] {
  return machines.flatMap(({ address, serial, state, type, secondsInState }) => {
    if ((state !== 'unhealthy' && state !== 'unreachable') || type === undefined) return [];
    const mayBeBooting = state === 'unreachable' && (rebooting.has(address) || !nodes.has(address));
    if (mayBeBooting && secondsInState < bootTimeoutSeconds(declaration)) return [];
    const procedure = declaration.repair?.repair_procedures.find(({ machine_types }) => machine_types.includes(type));
    if (!procedure?.repair_operations.some(({ operation }) => operation === state)) return [];
    return [{ address, machineType: type, operation: state, serial, by: 'inventory', source: 'inventory' }];
  });
}

import type { InventorySettings } from '../../cluster/declaration/schema/inventory-schema.ts';
import { canonicalAddress } from '../../cluster/declaration/rules/address-rules.ts';
import { MAX_NODES } from '../../cluster/declaration/schema/node-schema.ts';
import { runCommand } from '../command.ts';
import { fetchInventory, maxInventoryBytes } from './fetch-inventory.ts';
import { parseGenericMachines } from './generic-machines.ts';
import type { ListedMachine } from './host-keys.ts';
import { invalidInventoryError } from './parse-response.ts';
import { sabakanMachines } from './sabakan.ts';

const commandOptions = {
  field: 'inventory.command',
  timeoutSeconds: 60,
  retries: 0,
  intervalSeconds: 0,
  maxBytes: maxInventoryBytes,
};

/**
 * Lists the machines of an inventory, which is a sabakan server, a URL or the output of a command.
 * @throws CkeError InventoryFailed, or NotHealthy if `inventory.command` fails
 */
export async function listMachines({ sabakan, url, command = [] }: InventorySettings): Promise<ListedMachine[]> {
  const machines: ListedMachine[] =
    sabakan === undefined
      ? parseGenericMachines(
          url === undefined ? await runCommand(command, commandOptions) : await fetchInventory(url),
          new Date(),
        )
      : await sabakanMachines(sabakan);
  if (machines.length > MAX_NODES)
    throw invalidInventoryError(`${machines.length} machines, but a cluster can have at most ${MAX_NODES}`);
  const canonical = machines.map((machine) => ({
    ...machine,
    address: canonicalAddress(machine.address) ?? machine.address,
  }));
  for (const field of ['serial', 'address'] as const)
    requireUnique(
      canonical.map((machine) => machine[field]),
      field,
    );
  return canonical;
}

function requireUnique(values: readonly string[], field: string): void {
  const seen = new Set<string>();
  for (const value of values) {
    if (seen.has(value)) throw invalidInventoryError(`two machines have the ${field} ${value}`);
    seen.add(value);
  }
}

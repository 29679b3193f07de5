import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { InventorySettings } from '../../cluster/declaration/schema/inventory-schema.ts';
import { isMapping, type Mapping } from '../../cluster/declaration/mapping.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import type { InventoryRefusal } from '../../cluster/inventory/next-nodes.ts';
import type { NodeEntry } from '../../cluster/inventory/node-of-machine.ts';
import { newControlPlanesWithoutHostKey } from '../apply/change-rules.ts';
import { fingerprintCommand } from '../nodes/ssh/host-key.ts';

export interface ListedMachine extends Machine {
  /** SSH host key, in the format of a node's `ssh.host_key`. */
  hostKey?: string;
}

interface HostKeySources {
  machines: readonly ListedMachine[];
  /** The `nodes` of the current declaration. */
  nodes: readonly NodeEntry[];
}

/** Gives each node its host key from the inventory. If the inventory lists none, the node keeps its currently declared key. Pure. */
export function withHostKeys(next: readonly NodeEntry[], { machines, nodes }: HostKeySources): NodeEntry[] {
  const listed = new Map(machines.map(({ address, hostKey }) => [address, hostKey]));
  const declared = new Map(nodes.map((node) => [node.address, sshOf(node)['host_key']]));
  return next.map((node) => {
    const host_key = listed.get(node.address) ?? declared.get(node.address);
    return host_key === undefined ? node : { ...node, ssh: { ...sshOf(node), host_key } };
  });
}

const sshOf = ({ ssh }: NodeEntry): Mapping => (isMapping(ssh) ? ssh : {});

interface DeclarationChange {
  accepted: Declaration | undefined;
  /** The proposed declaration, generated from the inventory. */
  proposed: Declaration;
  inventory: InventorySettings;
}

/**
 * Refuses new control planes that have no host key, if the template sets `ssh.require_host_keys`. No operator is present to verify host
 * keys during an inventory run. Returns undefined if there is nothing to refuse. Pure.
 */
export function missingHostKeysRefusal({ inventory, ...change }: DeclarationChange): InventoryRefusal | undefined {
  const nodes = change.proposed.ssh.require_host_keys ? newControlPlanesWithoutHostKey(change) : [];
  if (nodes.length === 0) return undefined;
  return {
    message: 'new control planes have no host key, and ssh.require_host_keys is true in the template',
    got: `no host_key for ${nodes.map(({ address }) => address).join(', ')}`,
    want: 'a host_key for each of them in the inventory',
    fix: inventory.sabakan
      ? 'sabakan lists no host keys: list the machines with inventory.command instead, or set ssh.require_host_keys to false'
      : `add "host_key": "SHA256:…" to each of these machines. This command prints the value on their consoles: ${fingerprintCommand}`,
  };
}

import type { Declaration } from '../declaration/declaration.ts';
import { knownNode } from '../declaration/enrolled.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { ClusterRecords } from '../observation.ts';

export interface EtcdNode {
  name: string;
  address: string;
}

/**
 * Nodes that run an etcd member of this cluster: the declared control planes, and former control planes whose member was not removed yet.
 */
export function etcdNodes(declaration: Declaration, records: ClusterRecords): EtcdNode[] {
  const declared = controlPlanes(declaration).map(({ name, address }) => ({ name, address }));
  if (records.etcd.state === 'never') return declared;
  const former = Object.entries(records.etcd.memberships).flatMap(([name, { state }]) => {
    if (state === 'removed' || declared.some((node) => node.name === name)) return [];
    const address = addressOf(declaration, records, name);
    return address === undefined ? [] : [{ name, address }];
  });
  return [...declared, ...former];
}

/** The address of a declared node, or of a node that has left the declaration but still has a record. */
export function addressOf(declaration: Declaration, { nodes }: ClusterRecords, name: string): string | undefined {
  return knownNode(declaration, name, nodes)?.address;
}

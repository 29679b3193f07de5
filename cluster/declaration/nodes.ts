import { memoByIdentity } from '../memo.ts';
import type { Declaration, NodeDeclaration } from './declaration.ts';

type WithNodes = Pick<Declaration, 'nodes'>;

/** Cached, because rules do these lookups once per node, and a declaration may have thousands of nodes. */
const nodeLookupsOf = memoByIdentity((nodes: NodeDeclaration[]) => ({
  controlPlanes: nodes.filter((node) => node.control_plane),
  byName: new Map(nodes.map((node) => [node.name, node])),
  byAddress: new Map(nodes.map((node) => [node.address, node])),
}));

/** The nodes that run etcd and the control plane, in the order of the declaration. */
export function controlPlanes({ nodes }: WithNodes): NodeDeclaration[] {
  return nodeLookupsOf(nodes).controlPlanes;
}

/** Names of the control planes, in the order of the declaration. */
export function controlPlaneNames(declaration: WithNodes): string[] {
  return controlPlanes(declaration).map(({ name }) => name);
}

/** The nodes that are not control planes, in the order of the declaration. */
export function workerNodesOf({ nodes }: WithNodes): NodeDeclaration[] {
  return nodes.filter((node) => !node.control_plane);
}

/** The node with this Kubernetes node name, or undefined. */
export function nodeNamed({ nodes }: WithNodes, name: string): NodeDeclaration | undefined {
  return nodeLookupsOf(nodes).byName.get(name);
}

/** Whether the node with this name is declared as a control plane. */
export function isControlPlane(declaration: WithNodes, name: string | undefined): boolean {
  return name !== undefined && nodeNamed(declaration, name)?.control_plane === true;
}

/** The node with this canonical address, or undefined. */
export function nodeAt({ nodes }: WithNodes, address: string): NodeDeclaration | undefined {
  return nodeLookupsOf(nodes).byAddress.get(address);
}

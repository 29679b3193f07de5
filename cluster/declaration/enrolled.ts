import type { EnrolledNode } from '../observation.ts';
import type { Declaration, NodeDeclaration } from './declaration.ts';
import { nodeAt, nodeNamed } from './nodes.ts';

/** Returns the record that the manager stores in its own etcd once it has set up a node. */
export function toEnrolledNode({ address, user, control_plane, ssh }: NodeDeclaration): EnrolledNode {
  return { address, user, control_plane, ssh };
}

/**
 * Returns the nodes that have a record but are no longer declared. A machine that is now declared under another name is not returned,
 * because it is still in use.
 */
export function departedNodes(
  declaration: Pick<Declaration, 'nodes'>,
  enrolledNodes: Readonly<Record<string, EnrolledNode>> = {},
): NodeDeclaration[] {
  return Object.entries(enrolledNodes).flatMap(([name, enrolledNode]) => {
    const declared = nodeNamed(declaration, name) ?? nodeAt(declaration, enrolledNode.address);
    return declared ? [] : [departedNode(name, enrolledNode)];
  });
}

/** Looks up a node by name, first in the declaration and then in the records. Returns undefined for an unknown name. */
export function knownNode(
  declaration: Pick<Declaration, 'nodes'>,
  name: string,
  enrolledNodes: Readonly<Record<string, EnrolledNode>> = {},
): NodeDeclaration | undefined {
  const enrolledNode = enrolledNodes[name];
  return nodeNamed(declaration, name) ?? (enrolledNode && departedNode(name, enrolledNode));
}

/** Rebuilds a removed node from its record. The result has the fields needed to reach and clean up the machine. */
export function departedNode(name: string, { address, user, control_plane, ssh }: EnrolledNode): NodeDeclaration {
  return { name, address, user, control_plane, ssh, labels: {}, annotations: {}, taints: [] };
}

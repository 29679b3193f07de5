import type { EnrolledNode } from '../observation.ts';
import type { Declaration, NodeDeclaration } from './declaration.ts';
import { nodeAt, nodeNamed } from './nodes.ts';

/** What the management etcd keeps about a prepared node. */
export function enrolled({ address, user, control_plane, ssh }: NodeDeclaration): EnrolledNode {
  return { address, user, control_plane, ssh };
}

/**
 * Nodes that were prepared and are not declared any more. A machine that is declared under another name is left out, since it is in use.
 */
export function departedNodes(
  declaration: Pick<Declaration, 'nodes'>,
  onRecord: Readonly<Record<string, EnrolledNode>> = {},
): NodeDeclaration[] {
  return Object.entries(onRecord).flatMap(([name, enrolledNode]) => {
    const declared = nodeNamed(declaration, name) ?? nodeAt(declaration, enrolledNode.address);
    return declared ? [] : [departedNode(name, enrolledNode)];
  });
}

/** A declared node, or a recorded one that has left; undefined for an unknown name. */
export function knownNode(
  declaration: Pick<Declaration, 'nodes'>,
  name: string,
  onRecord: Readonly<Record<string, EnrolledNode>> = {},
): NodeDeclaration | undefined {
  const left = onRecord[name];
  return nodeNamed(declaration, name) ?? (left && departedNode(name, left));
}

/** A node that has left, with the fields that are needed to reach and clean it. */
export function departedNode(name: string, { address, user, control_plane, ssh }: EnrolledNode): NodeDeclaration {
  return { name, address, user, control_plane, ssh, labels: {}, annotations: {}, taints: [] };
}

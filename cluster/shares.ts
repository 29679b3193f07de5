import type { Declaration, NodeDeclaration } from './declaration/declaration.ts';

type WithNodes = Pick<Declaration, 'nodes'>;

/** Up to this size every look asks all nodes: they are asked side by side, so that leaving some out saves little. */
const smallCluster = 50;

const nodesPerShare = 200;

/** Whether looks leave quiet nodes out, and are shared between workers. */
export const isLarge = ({ nodes }: WithNodes): boolean => nodes.length > smallCluster;

/** Into how many shares a look at all nodes of a large cluster is cut. */
export const countShares = ({ nodes }: WithNodes): number => Math.max(2, Math.ceil(nodes.length / nodesPerShare));

/** The worker nodes of a share, counted from 0. Neighbours are in different shares: a rack without power delays no share more than others. */
export function nodesOfShare(
  { nodes }: WithNodes,
  { share, shares }: { share: number; shares: number },
): NodeDeclaration[] {
  return nodes.filter((node, index) => index % shares === share && !node.control_plane);
}

/** An operation begins with a look at all nodes, unless an event has told which ones have changed. Later rounds have an epoch. */
export const wantsFullLook = ({ epoch, requestedBy }: { epoch?: number; requestedBy?: string }): boolean =>
  epoch === undefined && requestedBy !== 'event';

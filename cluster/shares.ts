import type { Declaration, NodeDeclaration } from './declaration/declaration.ts';

type WithNodes = Pick<Declaration, 'nodes'>;

/** Up to this many nodes, every look queries all nodes. They are queried in parallel, so skipping some would save little time. */
const smallCluster = 50;

const nodesPerShare = 200;

/** Whether looks skip quiet nodes, and are split among Temporal workers. */
export const isLarge = ({ nodes }: WithNodes): boolean => nodes.length > smallCluster;

/** Number of shares into which a look at all nodes of a large cluster is split. */
export const countShares = ({ nodes }: WithNodes): number => Math.max(2, Math.ceil(nodes.length / nodesPerShare));

/**
 * The worker nodes of a share; shares are numbered from 0. Neighbouring nodes are in different shares, so a rack without power delays all
 * shares equally.
 */
export function nodesOfShare(
  { nodes }: WithNodes,
  { share, shares }: { share: number; shares: number },
): NodeDeclaration[] {
  return nodes.filter((node, index) => index % shares === share && !node.control_plane);
}

/**
 * An operation begins with a look at all nodes, unless an event has reported which nodes have changed. Only the first round has no epoch.
 */
export const wantsFullLook = ({ epoch, requestedBy }: { epoch?: number; requestedBy?: string }): boolean =>
  epoch === undefined && requestedBy !== 'event';

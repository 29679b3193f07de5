import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';

type WithNodes = Pick<Declaration, 'nodes'>;

/**
 * In a cluster of up to this many nodes, every observation queries all nodes. The queries run in parallel, so skipping some nodes would
 * save little time.
 */
const maxSmallClusterNodes = 50;

const nodesPerShare = 200;

/**
 * Whether the cluster counts as large. Observations of a large cluster are split among Temporal workers, and skip worker nodes that have
 * had no Docker event since they were last observed.
 */
export const isLargeCluster = ({ nodes }: WithNodes): boolean => nodes.length > maxSmallClusterNodes;

/** Number of shares for a full observation of a large cluster. A share is a group of nodes that one Temporal worker observes. */
export const countShares = ({ nodes }: WithNodes): number => Math.max(2, Math.ceil(nodes.length / nodesPerShare));

/**
 * Returns the worker nodes of a share; shares are numbered from 0. Nodes are assigned round-robin, because neighbours in the declaration
 * are often in the same rack. When a rack loses power, its unreachable nodes are then spread over all shares instead of delaying one.
 */
export function nodesOfShare(
  { nodes }: WithNodes,
  { share, shares }: { share: number; shares: number },
): NodeDeclaration[] {
  return nodes.filter((node, index) => index % shares === share && !node.control_plane);
}

/**
 * Whether this round must query all nodes. Only an operation's first round (which has no `epoch` yet) must do so, and only if no event
 * started the operation: an event already reports which nodes changed.
 */
export const needsFullObservation = ({ epoch, requestedBy }: { epoch?: number; requestedBy?: string }): boolean =>
  epoch === undefined && requestedBy !== 'event';

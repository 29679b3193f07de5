import type { Declaration } from './declaration/declaration.ts';
import type { ClusterRecords } from './observation.ts';

/** What happens to etcd's data: moved into the trash of its node, or deleted at once. */
export type DataFate = 'trash' | 'purge';

/** A person's order to destroy a whole cluster. It is kept in the management etcd; no operation begins while the order exists. */
export interface Destruction {
  by: string;
  /** RFC 3339. */
  at: string;
  data: DataFate;
  /** Revision of the declaration that is used to connect to the nodes. */
  revision: number;
  /** Fencing epoch of the destruction. Earlier operations have a lower one, and no operation can take a higher one. */
  epoch: number;
  /** RFC 3339; absent while the destruction is running. */
  finishedAt?: string;
  /** Nodes that could not be cleaned; set when the destruction ends. The next order cleans only these. */
  left?: LeftNode[];
}

export interface LeftNode {
  node: string;
  because: string;
}

/** Returns `given up` if the cluster is being destroyed by the order with this epoch. Pure. */
export const fateOf = (order: Destruction | undefined, epoch: number): 'given up' | 'wanted' =>
  order?.epoch === epoch && order.finishedAt === undefined ? 'given up' : 'wanted';

/** The nodes to clean: workers first, then control planes. */
export interface Condemned {
  workers: string[];
  controlPlanes: string[];
}

/**
 * The nodes to clean: all declared nodes, and all former nodes that are on record. If `left` is given, only the nodes that an earlier
 * destruction could not clean are returned. Pure.
 */
export function condemned(
  { nodes }: Pick<Declaration, 'nodes'>,
  records: Pick<ClusterRecords, 'etcd' | 'nodes'>,
  left?: LeftNode[],
): Condemned {
  const memberships = records.etcd.state === 'never' ? {} : records.etcd.memberships;
  const rules = new Map(nodes.map(({ name, control_plane }) => [name, control_plane]));
  for (const [name, node] of Object.entries(records.nodes ?? {}))
    if (!rules.has(name)) rules.set(name, node.control_plane);
  const names = [...rules.keys()].filter((name) => left === undefined || left.some(({ node }) => node === name));
  const hasEtcd = (name: string) => rules.get(name) === true || memberships[name] !== undefined;
  return { workers: names.filter((name) => !hasEtcd(name)), controlPlanes: names.filter(hasEtcd) };
}

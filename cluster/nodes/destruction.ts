import type { Declaration } from '../declaration/declaration.ts';
import type { ClusterRecords } from '../observation.ts';

/** What happens to etcd's data. `trash` moves the data to a trash directory on its node; `purge` deletes it immediately. */
export type EtcdDataPolicy = 'trash' | 'purge';

/** An operator's request to destroy a whole cluster, stored in the management etcd. No operation starts while the request exists. */
export interface Destruction {
  by: string;
  /** When the destruction was requested (RFC 3339). */
  at: string;
  /** What happens to etcd's data on the nodes. */
  data: EtcdDataPolicy;
  /** Revision of the declaration that is used to connect to the nodes. */
  revision: number;
  /** The destruction's epoch, a fencing token. Earlier operations have a lower epoch, and no operation can acquire a higher epoch. */
  epoch: number;
  /** When the destruction ended (RFC 3339); absent while it is running. */
  finishedAt?: string;
  /** Nodes that could not be cleaned. This field is set when the destruction ends. A repeated request cleans only these nodes. */
  left?: UncleanedNode[];
}

export interface UncleanedNode {
  node: string;
  because: string;
}

/** Returns `given up` while a destruction with this epoch is running. Otherwise returns `wanted`, meaning: keep the cluster. Pure. */
export const destructionStateOf = (destruction: Destruction | undefined, epoch: number): 'given up' | 'wanted' =>
  destruction?.epoch === epoch && destruction.finishedAt === undefined ? 'given up' : 'wanted';

/** The nodes to clean: worker nodes first, then control planes. */
export interface NodesToClean {
  workers: string[];
  controlPlanes: string[];
}

/**
 * The nodes to clean: all declared nodes, and all formerly declared nodes that still have a record. If `uncleaned` is given, only the nodes
 * that an earlier destruction could not clean are returned. Pure.
 */
export function nodesToClean(
  { nodes }: Pick<Declaration, 'nodes'>,
  records: Pick<ClusterRecords, 'etcd' | 'nodes'>,
  uncleaned?: UncleanedNode[],
): NodesToClean {
  const memberships = records.etcd.state === 'never' ? {} : records.etcd.memberships;
  const isControlPlane = new Map(nodes.map(({ name, control_plane }) => [name, control_plane]));
  for (const [name, node] of Object.entries(records.nodes ?? {}))
    if (!isControlPlane.has(name)) isControlPlane.set(name, node.control_plane);
  const names = [...isControlPlane.keys()].filter(
    (name) => uncleaned === undefined || uncleaned.some(({ node }) => node === name),
  );
  const hasEtcd = (name: string) => isControlPlane.get(name) === true || memberships[name] !== undefined;
  return { workers: names.filter((name) => !hasEtcd(name)), controlPlanes: names.filter(hasEtcd) };
}

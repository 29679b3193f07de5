import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { isLargeCluster } from '../../cluster/reconcile/shares.ts';

/** Where sshd listens and who logs in. */
export interface SshEndpoint {
  address: string;
  port: number;
  user: string;
  /** `SHA256:…` fingerprint or an OpenSSH public key line. If absent, the key is pinned on first contact. */
  hostKey?: string;
}

/**
 * Everything needed to connect to a node. Callers may create a new object for each call, because connections are cached by cluster and
 * node name.
 */
export interface NodeTarget extends SshEndpoint {
  cluster: string;
  name: string;
  bastion?: SshEndpoint;
  /** Seconds between two SSH keepalives; 5 by default. */
  keepaliveSeconds?: number;
}

/**
 * Keepalive interval for worker nodes of a large cluster. At the default of 5 s, the Temporal worker would spend half of its time on
 * keepalives for 5,000 nodes.
 */
const largeClusterKeepaliveSeconds = 20;

/**
 * Returns a string that identifies a target's connection settings, such as address, user and host key. When the string changes, the
 * connection is reopened.
 */
export const keyOfTarget = ({ keepaliveSeconds: _seconds, ...access }: NodeTarget): string => JSON.stringify(access);

type ClusterSshFields = Pick<Declaration, 'name' | 'ssh' | 'nodes'>;
type NodeSshFields = Pick<NodeDeclaration, 'name' | 'address' | 'user' | 'ssh' | 'control_plane'>;

/** The target of a declared node. */
export function nodeTarget({ name: cluster, ssh, nodes }: ClusterSshFields, node: NodeSshFields): NodeTarget {
  const target: NodeTarget = { cluster, name: node.name, ...endpoint({ ...node, ...node.ssh }) };
  if (ssh.bastion !== undefined) target.bastion = endpoint(ssh.bastion);
  if (isLargeCluster({ nodes }) && !node.control_plane) target.keepaliveSeconds = largeClusterKeepaliveSeconds;
  return target;
}

function endpoint(from: { address: string; port: number; user: string; host_key?: string | undefined }): SshEndpoint {
  const { address, port, user, host_key: hostKey } = from;
  return { address, port, user, ...(hostKey === undefined ? {} : { hostKey }) };
}

/** Returns the target for connecting to the bastion through which `target` is reached. */
export function bastionTarget(target: NodeTarget, bastion: SshEndpoint): NodeTarget {
  return { cluster: target.cluster, name: `bastion of ${target.cluster}`, ...bastion };
}

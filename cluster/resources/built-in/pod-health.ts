import { isMapping } from '../../declaration/mapping.ts';
import type { PodNetwork } from '../../declaration/schema/schema.ts';
import { dnsNames, flannelName } from './labels.ts';

/** How many DNS pods are ready, and how many are wanted. */
export interface DnsHealth {
  /** CoreDNS, which resolves in-cluster names. */
  cluster: PodCounts;
  /** Unbound, the DNS cache on each node. */
  nodes: PodCounts;
}

/** How many pods of the declared pod network are ready. */
export interface NetworkHealth extends PodCounts {
  network: Exclude<PodNetwork, 'none'>;
  /**
   * Nodes whose flanneld is ready but has not announced itself on the Node object, because it is older than that object: the node has
   * registered again. flanneld announces itself only when it starts. Absent when there are none.
   */
  unannounced?: string[];
}

/** The DaemonSet of each pod network, in kube-system. Its name is also the label `k8s-app` of its pods. */
export const networkDaemonSets = { flannel: flannelName, calico: 'calico-node' } as const;

/** Whether a node's kubelet reports that it is not Ready for lack of a CNI configuration. */
export const lacksPodNetwork = ({ readyMessage }: { readyMessage: string }): boolean =>
  readyMessage.includes('NetworkPluginNotReady');

export interface PodCounts {
  ready: number;
  wanted: number;
  /** The pod that best explains why the workload is down, either in the whole cluster or on one node. Absent when it works. */
  idle?: UnreadyPod;
}

/** A pod of DNS or of the pod network that is not ready. */
export interface UnreadyPod {
  /** The pod's name, or the workload's name while the pod is missing. */
  name: string;
  /** Absent until the pod is scheduled. */
  node?: string;
  /** Since when the pod has been missing, or not ready without making progress, RFC 3339. */
  since: string;
  /**
   * `missing`: the pod was not created. `downloading`: its image is on the way. `pulling`: its image can't be pulled. `running`: the pod
   * has started but is not ready.
   */
  state: 'missing' | 'unscheduled' | 'creating' | 'downloading' | 'pulling' | 'crashing' | 'running';
  /** Message of the API server, the scheduler, the kubelet or the container runtime. */
  because: string;
}

/** Reads the pod counts from the status of the live Deployment and DaemonSet; a missing workload counts as zero pods. */
export function dnsHealth(live: ReadonlyMap<string, unknown>): DnsHealth {
  const deployment = live.get(`Deployment/kube-system/${dnsNames.app}`);
  const daemonSet = live.get(`DaemonSet/kube-system/${dnsNames.cache}`);
  return {
    cluster: { ready: count(deployment, 'status', 'readyReplicas'), wanted: count(deployment, 'spec', 'replicas') },
    nodes: daemonSetCounts(daemonSet),
  };
}

/** Reads the pod counts from the status of a live DaemonSet; a missing one counts as zero pods. */
export function daemonSetCounts(daemonSet: unknown): PodCounts {
  return {
    ready: count(daemonSet, 'status', 'numberReady'),
    wanted: count(daemonSet, 'status', 'desiredNumberScheduled'),
  };
}

function count(object: unknown, part: 'spec' | 'status', field: string): number {
  const section = isMapping(object) ? object[part] : undefined;
  const value = isMapping(section) ? section[field] : undefined;
  return typeof value === 'number' ? value : 0;
}

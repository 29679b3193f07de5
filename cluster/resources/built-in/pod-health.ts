import { isMapping } from '../../declaration/mapping.ts';
import { dnsNames } from './labels.ts';

/** How many DNS pods are ready, and how many are wanted. */
export interface DnsHealth {
  /** CoreDNS, which resolves in-cluster names. */
  cluster: PodCounts;
  /** Unbound, the DNS cache on each node. */
  nodes: PodCounts;
}

export interface PodCounts {
  ready: number;
  wanted: number;
  /** The pod that best explains why DNS is down, either in the whole cluster or on a Ready node. Absent when DNS works. */
  idle?: UnreadyPod;
}

/** A DNS pod that is not ready. */
export interface UnreadyPod {
  /** The pod's name, or the workload's name while the pod is missing. */
  name: string;
  /** Absent until the pod is scheduled. */
  node?: string;
  /** Since when the pod has been missing or not ready, RFC 3339. */
  since: string;
  /** `missing`: the pod was not created. `pulling`: its image can't be pulled. `running`: the pod has started but is not ready. */
  state: 'missing' | 'unscheduled' | 'creating' | 'pulling' | 'crashing' | 'running';
  /** Message of the API server, the scheduler, the kubelet or the container runtime. */
  because: string;
}

/** Reads the pod counts from the status of the live Deployment and DaemonSet; a missing workload counts as zero pods. */
export function dnsHealth(live: ReadonlyMap<string, unknown>): DnsHealth {
  const deployment = live.get(`Deployment/kube-system/${dnsNames.app}`);
  const daemonSet = live.get(`DaemonSet/kube-system/${dnsNames.cache}`);
  return {
    cluster: { ready: count(deployment, 'status', 'readyReplicas'), wanted: count(deployment, 'spec', 'replicas') },
    nodes: {
      ready: count(daemonSet, 'status', 'numberReady'),
      wanted: count(daemonSet, 'status', 'desiredNumberScheduled'),
    },
  };
}

function count(object: unknown, part: 'spec' | 'status', field: string): number {
  const section = isMapping(object) ? object[part] : undefined;
  const value = isMapping(section) ? section[field] : undefined;
  return typeof value === 'number' ? value : 0;
}

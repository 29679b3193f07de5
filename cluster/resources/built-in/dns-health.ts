import { isMapping } from '../../declaration/mapping.ts';
import { dnsNames } from './labels.ts';

/** How many DNS pods are ready, and how many are wanted. */
export interface DnsHealth {
  /** CoreDNS: the cluster's own names. */
  cluster: PodCounts;
  /** Unbound: the cache of each node. */
  nodes: PodCounts;
}

export interface PodCounts {
  ready: number;
  wanted: number;
  /** The pod that best explains why names don't resolve, everywhere or on a Ready node. Absent when names resolve. */
  idle?: IdlePod;
}

/** A DNS pod that is not ready. */
export interface IdlePod {
  /** The pod's name, or the workload's name while the pod is missing. */
  name: string;
  /** Absent until it is scheduled. */
  node?: string;
  /** RFC 3339. */
  since: string;
  /** `missing`: it was not created. `pulling`: its image can't be pulled. `running`: it has started and is not ready. */
  state: 'missing' | 'unscheduled' | 'creating' | 'pulling' | 'crashing' | 'running';
  /** Message of the API server, the scheduler, the kubelet or the container runtime. */
  because: string;
}

/** Read from the status of the live Deployment and DaemonSet; a missing workload counts as zero pods. */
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
  const within = isMapping(object) ? object[part] : undefined;
  const value = isMapping(within) ? within[field] : undefined;
  return typeof value === 'number' ? value : 0;
}

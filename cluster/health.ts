import type { DnsHealth, PodCounts } from './resources/built-in/pod-health.ts';
import type { ClusterView, ComponentView, EtcdView, NodeView } from './view.ts';

/**
 * Whether all nodes, their components, etcd, Kubernetes, the pod network and DNS are healthy. Anything that can't be observed counts as unhealthy. Drift
 * from the declaration is ignored. Reconciliation handles drift, and some drift is deliberate: a kubelet stays outdated while
 * `in_place_update` is off.
 */
export function isClusterHealthy({ nodes, etcd, kubernetes, network, dns }: ClusterView): boolean {
  return (
    nodes.every(isNodeHealthy) &&
    isEtcdHealthy(etcd) &&
    kubernetes === 'observed' &&
    (!network || areAllReady(network)) &&
    (!dns || isDnsHealthy(dns))
  );
}

/** Whether the reboot or the repair of a machine is stuck until a person has acted. */
export const waitsForPerson = ({ stage, needs }: { stage: string; needs?: 'person' }): boolean =>
  stage === 'failed' || needs === 'person';

function isNodeHealthy({ reachable, ready, components }: NodeView): boolean {
  return reachable === 'yes' && ready === 'true' && components.every(isRunningAndHealthy);
}

/** Whether a component is running and healthy, and matches the declaration. */
export function isHealthyAndUpToDate(component: ComponentView): boolean {
  return isRunningAndHealthy(component) && component.drift === undefined;
}

function isRunningAndHealthy({ state, health }: ComponentView): boolean {
  return state === 'running' && health === 'healthy';
}

function isEtcdHealthy(etcd: EtcdView): boolean {
  return etcd.state === 'observed' && etcd.members.every(({ role, sync }) => role !== 'voter' || sync === 'synced');
}

/** Whether all pods of cluster DNS and node DNS are ready. Both must have at least one ready pod. */
export function isDnsHealthy({ cluster, nodes }: DnsHealth): boolean {
  return [cluster, nodes].every(areAllReady);
}

/** Whether a workload has pods, and all of them are ready. */
export const areAllReady = ({ ready, wanted }: PodCounts): boolean => ready > 0 && ready >= wanted;

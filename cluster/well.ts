import type { DnsHealth } from './resources/built-in/dns-health.ts';
import type { ClusterView, ComponentView, EtcdView, NodeView } from './view.ts';

/**
 * Whether all nodes, their components, etcd, Kubernetes and DNS work; anything that can't be observed counts as not well. A healthy
 * component that differs from the declaration is still well. Updating it is left to reconcile, and reconcile keeps an outdated kubelet
 * while `in_place_update` is off.
 */
export function isClusterWell({ nodes, etcd, kubernetes, dns }: ClusterView): boolean {
  return nodes.every(isNodeWell) && isEtcdWell(etcd) && kubernetes === 'observed' && (!dns || isDnsWell(dns));
}

/** Whether the reboot or the repair of a machine is stuck until a person has acted. */
export const waitsForPerson = ({ stage, needs }: { stage: string; needs?: 'person' }): boolean =>
  stage === 'failed' || needs === 'person';

function isNodeWell({ reachable, ready, components }: NodeView): boolean {
  return reachable === 'yes' && ready === 'true' && components.every(serves);
}

/** Whether a component is running and healthy, and matches the declaration. */
export function isWell(component: ComponentView): boolean {
  return serves(component) && component.drift === undefined;
}

function serves({ state, health }: ComponentView): boolean {
  return state === 'running' && health === 'healthy';
}

function isEtcdWell(etcd: EtcdView): boolean {
  return etcd.state === 'observed' && etcd.members.every(({ role, sync }) => role !== 'voter' || sync === 'synced');
}

/** Whether all pods of cluster DNS and node DNS are ready. Each needs at least one pod. */
export function isDnsWell({ cluster, nodes }: DnsHealth): boolean {
  return [cluster, nodes].every(({ ready, wanted }) => ready > 0 && ready >= wanted);
}

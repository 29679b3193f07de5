import { parseResourceKey, type ResourceKey } from './resource-key.ts';
import { isBuiltInGroup } from './scope.ts';

/**
 * Kinds that others depend on come first. Kinds on one line are applied at the same time. Cybozu's CKE and Helm use almost the same order.
 */
const kindsAppliedFirst: readonly (readonly string[])[] = [
  ['Namespace'],
  ['CustomResourceDefinition'],
  ['ServiceAccount', 'PriorityClass', 'RuntimeClass', 'StorageClass', 'IngressClass', 'CSIDriver', 'DeviceClass'],
  ['ClusterRole', 'Role'],
  ['ClusterRoleBinding', 'RoleBinding'],
  ['ResourceQuota', 'LimitRange', 'NetworkPolicy'],
  ['ConfigMap', 'Secret'],
  ['PersistentVolume', 'PersistentVolumeClaim'],
  ['Service', 'Endpoints', 'EndpointSlice', 'PodDisruptionBudget'],
];

const workloads = [
  'Deployment',
  'DaemonSet',
  'StatefulSet',
  'ReplicaSet',
  'ReplicationController',
  'Pod',
  'Job',
  'CronJob',
];
const kindsAppliedLast = ['APIService', 'ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'];
const policies = [
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionPolicyBinding',
];

const [workloadRank, otherRank, lastRank] = [
  kindsAppliedFirst.length,
  kindsAppliedFirst.length + 1,
  kindsAppliedFirst.length + 2,
];

/**
 * Returns the object's rank; lower ranks are applied first. Custom resources come after workloads, because the Kubernetes operator that
 * validates them may be one of those workloads.
 */
export function rankOf(key: ResourceKey): number {
  const { group, kind } = parseResourceKey(key);
  if (!isBuiltInGroup(group)) return otherRank;
  if (kindsAppliedLast.includes(kind) || policies.includes(kind)) return lastRank;
  if (workloads.includes(kind)) return workloadRank;
  const found = kindsAppliedFirst.findIndex((kinds) => kinds.includes(kind));
  return found === -1 ? otherRank : found;
}

/** Sorts by rank and then by key, so that the order is deterministic. */
export function inRankOrder(keys: readonly ResourceKey[]): ResourceKey[] {
  return keys.toSorted((a, b) => rankOf(a) - rankOf(b) || (a < b ? -1 : 1));
}

/** Whether the object creates pods. Such an object is not applied until enough nodes are Ready to spread its pods. */
export const isWorkload = (key: ResourceKey): boolean => rankOf(key) === workloadRank;

/** Whether deleting the object also deletes other objects or data, such as the contents of a Namespace. Such a deletion needs approval. */
export function hasCascadingDeletion(key: ResourceKey): boolean {
  const { group, kind } = parseResourceKey(key);
  return isBuiltInGroup(group) && ['CustomResourceDefinition', 'Namespace', 'PersistentVolumeClaim'].includes(kind);
}

import { kubeletClientUser } from '../../certificates/catalogue.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { administratorsGroup, defaultsOf } from '../../declaration/defaults.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { clusterDns } from './cluster-dns.ts';
import { etcdServiceObject } from './etcd-service.ts';
import { flannel } from './flannel.ts';
import { builtInLabels, bootstrappingLabels } from './labels.ts';
import type { BuiltInInput } from './labels.ts';
import { nodeDns } from './node-dns.ts';

/** The objects that every cluster has. Workloads come last, after the objects that they refer to. */
export function builtInObjects(input: BuiltInInput): KubernetesObject[] {
  const objects = [
    ...apiServerAccess(),
    ...administratorsBinding(input.declaration),
    etcdServiceObject,
    ...flannel(input.declaration),
    ...clusterDns(input),
    ...nodeDns(input),
  ];
  return [...objects.filter((one) => !runsPods(one)), ...objects.filter(runsPods)];
}

/** Whether an object creates pods. */
export function runsPods({ kind }: Pick<KubernetesObject, 'kind'>): boolean {
  return kind === 'Deployment' || kind === 'DaemonSet';
}

/**
 * Binds the administrators' group, which our kubeconfigs use, to cluster-admin. Without this binding the group has no permissions. Returns
 * no object if the declaration's `defaults` make system:masters the administrators' group.
 */
export function administratorsBinding({ defaults }: Pick<Declaration, 'defaults'>): KubernetesObject[] {
  if (defaultsOf(defaults).administrators !== administratorsGroup) return [];
  const apiGroup = 'rbac.authorization.k8s.io';
  return [
    {
      apiVersion: `${apiGroup}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: administratorsGroup, labels: builtInLabels },
      roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ apiGroup, kind: 'Group', name: administratorsGroup }],
    },
  ];
}

const kubeletAccess = 'system:kube-apiserver-to-kubelet';

/** What an API server may access on kubelets: logs, exec, metrics. */
const apiserverToKubelet: KubernetesObject = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  metadata: { name: kubeletAccess, labels: bootstrappingLabels },
  rules: [
    {
      apiGroups: [''],
      resources: ['proxy', 'stats', 'log', 'spec', 'metrics', 'configz', 'healthz', 'pods'].map(
        (part) => `nodes/${part}`,
      ),
      verbs: ['*'],
    },
  ],
};

/**
 * Cybozu's CKE has a binding with the same name. Ours binds a different user, because our API servers use a separate client certificate
 * for kubelets.
 */
const apiserverBinding: KubernetesObject = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: 'system:kube-apiserver', labels: bootstrappingLabels },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: kubeletAccess },
  subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: kubeletClientUser }],
};

/** The RBAC objects that allow API servers to access kubelets. */
function apiServerAccess(): KubernetesObject[] {
  return [apiserverToKubelet, apiserverBinding];
}

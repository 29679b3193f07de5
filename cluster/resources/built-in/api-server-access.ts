import { kubeletClientUser } from '../../certificates/catalogue.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { bootstrappingLabels } from './labels.ts';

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
export function apiServerAccess(): KubernetesObject[] {
  return [apiserverToKubelet, apiserverBinding];
}

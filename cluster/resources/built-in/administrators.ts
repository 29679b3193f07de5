import { administratorsGroup, defaultsOf } from '../../declaration/defaults.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { builtInLabels } from './labels.ts';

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

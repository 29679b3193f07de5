import type { KubernetesObject } from '../kubernetes-object.ts';
import { corednsDeployment } from './coredns-deployment.ts';
import { corefile } from './corefile.ts';
import { bootstrappingLabels, builtInLabels, corednsSelector, dnsNames } from './labels.ts';
import type { BuiltInInput } from './labels.ts';

const namespace = 'kube-system';
const rbac = 'rbac.authorization.k8s.io';

/**
 * The Kubernetes objects of CoreDNS. CoreDNS runs behind the Service `cluster-dns` and resolves in-cluster names. It has two replicas, or
 * one in a single-node cluster.
 */
export function clusterDns(input: BuiltInInput): KubernetesObject[] {
  return [
    {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: dnsNames.account, namespace, labels: builtInLabels },
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRole',
      metadata: { name: dnsNames.role, labels: bootstrappingLabels },
      rules: [
        { apiGroups: [''], resources: ['services', 'pods', 'namespaces'], verbs: ['list', 'watch'] },
        { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list', 'watch'] },
      ],
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: dnsNames.role, labels: bootstrappingLabels },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: dnsNames.role },
      subjects: [{ kind: 'ServiceAccount', name: dnsNames.account, namespace }],
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: dnsNames.app, namespace, labels: builtInLabels },
      data: { Corefile: corefile(input) },
    },
    service(input),
    disruptionBudget,
    corednsDeployment(input),
  ];
}

function service({ declaration }: BuiltInInput): KubernetesObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: dnsNames.app, namespace, labels: { ...builtInLabels, ...corednsSelector } },
    spec: {
      clusterIP: declaration.cluster_dns_address,
      selector: corednsSelector,
      ports: [
        { name: 'dns', port: 53, protocol: 'UDP', targetPort: 'dns' },
        { name: 'dns-tcp', port: 53, protocol: 'TCP', targetPort: 'dns-tcp' },
      ],
    },
  };
}

/** A pod that is not Ready may always be evicted: otherwise it could block the drain of its node for ever. */
const disruptionBudget: KubernetesObject = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: `${dnsNames.app}-pdb`, namespace, labels: builtInLabels },
  spec: { maxUnavailable: 1, selector: { matchLabels: corednsSelector }, unhealthyPodEvictionPolicy: 'AlwaysAllow' },
};

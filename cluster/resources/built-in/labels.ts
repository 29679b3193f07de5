import type { Declaration } from '../../declaration/declaration.ts';

/** The input from which the built-in objects are generated. */
export interface BuiltInInput {
  declaration: Declaration;
  /**
   * Resolvers for names outside of the cluster: `dns_servers`, or the address of `dns_service`. If the list is empty, each node's own
   * resolvers are used.
   */
  upstreams: readonly string[];
}

/** Label of every built-in object, so that one list call per kind finds all of them. */
export const builtInLabels = { 'cke.cybozu.com/built-in': 'true' } as const;

/** Kubernetes puts this label on the default roles that the API server reconciles. Our roles have it too, like those of Cybozu's CKE. */
export const bootstrappingLabels = { ...builtInLabels, 'kubernetes.io/bootstrapping': 'rbac-defaults' } as const;

/** Names of the DNS objects. They match those of Cybozu's CKE, so that existing runbooks and dashboards still work. */
export const dnsNames = {
  /** CoreDNS. */
  app: 'cluster-dns',
  /** Unbound, the DNS cache on each node. */
  cache: 'node-dns',
  account: 'cke-cluster-dns',
  role: 'system:cluster-dns',
} as const;

/** Name of the objects of `network: flannel` in kube-system. */
export const flannelName = 'flannel';

/** The annotation that flanneld puts on a Node when it takes the node's pod CIDR. */
export const flannelAnnotation = 'flannel.alpha.coreos.com/kube-subnet-manager';

/** Label selector for the pods of CoreDNS. */
export const corednsSelector = { 'cke.cybozu.com/appname': dnsNames.app } as const;

/** Label of every built-in object, so that one list call per kind finds all of them. */
export const builtIn = { 'cke.cybozu.com/built-in': 'true' } as const;

/** Label of roles that the API server's own controller reconciles. Ours have it, too, as in CKE. */
export const bootstrapping = { ...builtIn, 'kubernetes.io/bootstrapping': 'rbac-defaults' } as const;

/** The names that CKE uses, so that its runbooks and dashboards still work. */
export const dnsNames = {
  app: 'cluster-dns',
  cache: 'node-dns',
  account: 'cke-cluster-dns',
  role: 'system:cluster-dns',
} as const;

/** Label selector for the pods of CoreDNS. */
export const corednsSelector = { 'cke.cybozu.com/appname': dnsNames.app } as const;

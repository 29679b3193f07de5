/** The six CAs of a cluster. Each CA has its own PKI mount in Vault. The CA `server` issues etcd's serving certificates. */
export const authorities = [
  'server',
  'etcd-peer',
  'etcd-client',
  'kubernetes',
  'kubernetes-aggregation',
  'kubernetes-webhook',
] as const;

/**
 * The CA that issues certificates only for vault-kms, the API server's KMS plugin. Vault verifies these certificates when the plugin logs
 * in. The CA exists only if Vault has been set up to encrypt Secrets with the `kms` provider.
 */
export const kmsPluginAuthority = 'vault-kms' as const;

export type Authority = (typeof authorities)[number] | typeof kmsPluginAuthority;

export const certificateKinds = [
  'etcd-server',
  'etcd-peer',
  'apiserver-etcd-client',
  'etcd-rivers',
  'etcd-root',
  'apiserver',
  'apiserver-kubelet-client',
  'controller-manager',
  'scheduler',
  'kubelet',
  'kube-proxy',
  'front-proxy',
  'webhook',
  'etcd-user',
  'admin',
  'vault-kms',
] as const;

export type CertificateKind = (typeof certificateKinds)[number];

/** A desired certificate. It contains everything that Vault needs to issue the certificate, and no secrets. */
export interface CertificateRequest {
  kind: CertificateKind;
  authority: Authority;
  /** Name of the node that the certificate is for; absent when all nodes can use the same certificate. */
  node?: string;
  commonName: string;
  organizations: string[];
  dnsNames: string[];
  ipAddresses: string[];
  usages: readonly ('client' | 'server')[];
  lifetimeHours: number;
  renewBeforeHours: number;
  /** Vault's name for the issuer that has to sign the certificate. If absent, the CA's default issuer signs. */
  issuer?: string;
  /** The issuer that was dropped when a CA rotation was rolled back; `issuer` replaces it. Set only after a rollback. */
  insteadOf?: string;
}

/** Public facts about a certificate that was issued. Times are RFC 3339 in UTC. */
export interface IssuedCertificate {
  kind: CertificateKind;
  serial: string;
  notBefore: string;
  notAfter: string;
  /**
   * The generation starts at 1 and increases when an operator orders the certificate to be reissued. Records of older releases lack this
   * field; their generation is 1.
   */
  generation?: number;
}

/** The default user and groups of an admin kubeconfig, and the default and maximum lifetime of its certificate in hours. */
export const adminDefaults = { user: 'cke:user:admin', groups: ['system:masters'], ttlHours: 2, maximumTtlHours: 48 };

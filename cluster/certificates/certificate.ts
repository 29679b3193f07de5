/** The six trust domains of a cluster, each a PKI mount of its own in Vault. */
export const authorities = [
  'server',
  'etcd-peer',
  'etcd-client',
  'kubernetes',
  'kubernetes-aggregation',
  'kubernetes-webhook',
] as const;

/**
 * The CA that issues certificates for vault-kms only. Vault verifies these certificates when the plugin logs in. This CA exists only if
 * Vault is prepared for the provider `kms`.
 */
export const pluginAuthority = 'vault-kms' as const;

export type Authority = (typeof authorities)[number] | typeof pluginAuthority;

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

/** A desired certificate: everything that Vault needs to issue it, and nothing secret. */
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
  /** After a rollback: the issuer that was dropped in favour of `issuer`. */
  insteadOf?: string;
}

/** Public facts about a certificate that was issued. Times are RFC 3339 in UTC. */
export interface IssuedCertificate {
  kind: CertificateKind;
  serial: string;
  notBefore: string;
  notAfter: string;
  /**
   * One plus the number of rotations that people had ordered when the certificate was issued. Records of older releases lack this field,
   * which counts as 1.
   */
  generation?: number;
}

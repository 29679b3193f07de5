import type { Authority } from '../../cluster/certificates/certificate.ts';
import {
  kmsLoginMountOf,
  kmsRoleName,
  transitKeyName,
  transitMountOf,
} from '../../cluster/components/specs/vault-kms.ts';
import { isDnsLabel } from '../../cluster/declaration/kubernetes-names.ts';
import { CkeError } from '../../cluster/errors.ts';

/** Path prefix of a cluster's mounts. No other cluster's policy gives access to paths below this prefix. */
function clusterMount(cluster: string): string {
  requireValidClusterName(cluster);
  return `cke/${cluster}`;
}

function requireValidClusterName(cluster: string): void {
  if (isDnsLabel(cluster)) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'the cluster name cannot be used in a Vault path',
    got: JSON.stringify(cluster.slice(0, 80)),
    want: 'up to 63 lower-case letters, digits and hyphens',
    remedy: 'never',
  });
}

/** The PKI mount of a certificate authority. Throws CkeError InvalidRequest for an invalid cluster name. */
export function authorityMount(cluster: string, authority: Authority): string {
  return `${clusterMount(cluster)}/ca-${authority}`;
}

/** The KV version 2 mount of a cluster's secrets. Throws CkeError InvalidRequest for an invalid cluster name. */
export function secretsMount(cluster: string): string {
  return `${clusterMount(cluster)}/secrets`;
}

export type SecretName = 'ssh' | 'service-account' | 'encryption' | 'notifications' | 'registries';

/** The API path of a secret's latest version. */
export function secretPath(cluster: string, name: SecretName): string {
  return `${secretsMount(cluster)}/data/${name}`;
}

/**
 * The KV version 2 mount of the keys that encrypt Temporal payloads. It is outside of `cke/`, because any name below `cke/` could be a
 * cluster's name.
 */
export const payloadsMount = 'cke-payloads';

/** Converts a Temporal namespace to a path segment. Namespaces that differ only in case share their keys. */
export function namespaceSlug(namespace: string): string {
  return namespace.toLowerCase().replaceAll(/[^a-z0-9-]/g, '-');
}

/** The API path of a namespace's payload keys. */
export function payloadKeysPath(namespace: string): string {
  return `${payloadsMount}/data/${namespaceSlug(namespace)}`;
}

/**
 * The API path of a key that encrypts Kubernetes Secrets. For a policy path that matches all keys, pass `+` as `key`. Throws CkeError
 * InvalidRequest for an invalid cluster name.
 */
export function encryptionKeyPath(cluster: string, key: string): string {
  return `${secretsMount(cluster)}/data/encryption-keys/${key}`;
}

/** The API path of the credentials of a backup bucket. In a policy, pass `+` to match all entries. */
export function bucketSecretPath(cluster: string, entry: string): string {
  return `${secretsMount(cluster)}/data/backups/${entry}`;
}

/** The API path of the data of a user's Secret. In a policy, pass `+` to match all Secrets. */
export function resourceSecretPath(cluster: string, { namespace, name }: { namespace: string; name: string }): string {
  return `${secretsMount(cluster)}/data/resources/${namespace}/${name}`;
}

/** The mount of the transit engine that wraps the data keys of a cluster's Secrets. */
export function transitMount(cluster: string): string {
  requireValidClusterName(cluster);
  return transitMountOf(cluster);
}

/** The API path of the transit key, or of an operation on it: `rotate`, `config`. */
export function transitKeyPath(cluster: string, action?: 'rotate' | 'config'): string {
  return [`${transitMount(cluster)}/keys/${transitKeyName}`, ...(action === undefined ? [] : [action])].join('/');
}

/** Mount of the auth method with which the KMS plugin logs in, below `auth/`. */
export function kmsLoginMount(cluster: string): string {
  requireValidClusterName(cluster);
  return kmsLoginMountOf(cluster);
}

/** The API path of the role with which the KMS plugin logs in. */
export function kmsLoginRolePath(cluster: string): string {
  return `auth/${kmsLoginMount(cluster)}/certs/${kmsRoleName}`;
}

/** Name of the KMS plugin's policy. Cluster names have no dot, so this name can't collide with another cluster's `identityName`. */
export function kmsPolicyName(cluster: string): string {
  return `${identityName(cluster)}.vault-kms`;
}

/** Mount of the `cert` auth method with which Temporal workers and cke-client log in, below `auth/`. */
export const certificateLoginMount = 'cke-manager';

/** The name of a cluster's policy, of its AppRole, and of its role in the `cert` auth method. */
export function identityName(cluster: string): string {
  return clusterMount(cluster).replace('/', '-');
}

/** Prefix of the PKI roles for CertificateSigningRequests. */
export const signingRolePrefix = 'csr-';

/** Prefix of the PKI roles that the Temporal worker writes for kubeconfigs. */
export const kubeconfigRolePrefix = 'admin-groups-';

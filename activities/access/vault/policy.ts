import { authorities, kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { kmsRoleName } from '../../../cluster/components/specs/vault-kms.ts';
import {
  authorityMount,
  bucketSecretPath,
  encryptionKeyPath,
  kubeconfigRolePrefix,
  identityName,
  kmsLoginRolePath,
  payloadKeysPath,
  resourceSecretPath,
  secretPath,
  signingRolePrefix,
  transitKeyPath,
} from '../../vault/paths.ts';
import { administratorGroups, kubeconfigMaxTtlSeconds } from '../../certificates/vault/roles.ts';

/**
 * Maps request parameters to the values that a rule allows or refuses. An empty list matches any value. The key `*` stands for all other
 * parameters. A `*` at the beginning or the end of a value matches any text.
 */
type ParameterValues = Readonly<Record<string, readonly string[]>>;

/** A rule of a policy. A request must contain all `required` fields. It may contain only `allowed` fields, and no `refused` fields. */
export interface Rule {
  path: string;
  capabilities: readonly string[];
  required?: readonly string[];
  allowed?: ParameterValues;
  refused?: ParameterValues;
}

/**
 * Returns the worker's policy for one cluster, in HCL.
 *
 * The worker may:
 * - issue and sign certificates with existing PKI roles, and tidy expired certificates
 * - write PKI roles, but only those for kubeconfigs and CertificateSigningRequests
 * - read the CAs and the cluster's secrets, and store the data of users' Secrets
 * - read the keys that encrypt Temporal's payloads, which all clusters in the Temporal namespace `namespace` share
 * - renew its own token and replace its own secret-id
 *
 * For rotations, the worker may also:
 * - create a root CA whose key stays in Vault, choose the default issuer, and delete an issuer with its key
 * - set the CAs that the KMS plugin's login trusts
 * - add key pairs for service-account tokens and encryption keys for Secrets
 * - rotate the transit key and disable its old versions
 *
 * The worker may never encrypt or decrypt with the transit key, export or import keys, or use `sys/` or another cluster's paths.
 */
export function clusterPolicy(cluster: string, namespace: string): string {
  return [...administratorRules(cluster, namespace), ...secretIdRules(cluster)].map(ruleText).join('');
}

/** An administrator's rights in Vault for one cluster: all of the worker's rights, except managing the worker's secret-ids. */
export function administratorRules(cluster: string, namespace: string): Rule[] {
  return [
    ...authorities.flatMap((authority) => authorityRules(authorityMount(cluster, authority))),
    // Allows signing CertificateSigningRequests, but only with the `csr-*` PKI roles.
    {
      path: `${authorityMount(cluster, 'kubernetes')}/sign/${signingRolePrefix}*`,
      capabilities: ['create', 'update'],
      refused: lifetimeOverrides,
    },
    kubeconfigRoleRule(cluster),
    signingRoleRule(cluster),
    ...secretAndTokenRules(cluster),
    ...kmsRules(cluster),
    { path: payloadKeysPath(namespace), capabilities: ['read'] },
  ];
}

function secretIdRules(cluster: string): Rule[] {
  return ['secret-id', 'secret-id/lookup', 'secret-id/destroy'].map((name) => ({
    path: `auth/approle/role/${identityName(cluster)}/${name}`,
    capabilities: ['update'],
  }));
}

/** A rule in HCL. */
export function ruleText({ path, capabilities, required, allowed, refused }: Rule): string {
  const requiredText = required === undefined ? '' : `  required_parameters = ${JSON.stringify(required)}\n`;
  const parameters = requiredText + fieldsText('allowed', allowed) + fieldsText('denied', refused);
  return `path "${path}" {\n  capabilities = ${JSON.stringify(capabilities)}\n${parameters}}\n`;
}

function fieldsText(kind: 'allowed' | 'denied', fields: ParameterValues | undefined): string {
  if (fields === undefined) return '';
  const lines = Object.entries(fields).map(
    ([field, values]) => `    ${JSON.stringify(field)} = ${JSON.stringify(values)}\n`,
  );
  return `  ${kind}_parameters = {\n${lines.join('')}  }\n`;
}

/** These parameters would override the PKI mount's maximum certificate lifetime (mounts.ts). */
const lifetimeOverrides = { max_ttl: [], not_after: [] };

function authorityRules(mount: string): Rule[] {
  return [...issuingRules(mount, '*'), ...rotationRules(mount)];
}

/** Allows issuing certificates with the PKI roles that match `role`, from any issuer. Denies the common names in `except`. */
export function issuingRules(mount: string, role: string, except: readonly string[] = []): Rule[] {
  return [`issue/${role}`, `issuer/+/issue/${role}`].map((path) => ({
    path: `${mount}/${path}`,
    capabilities: ['create', 'update'],
    refused: { ...lifetimeOverrides, ...(except.length > 0 && { common_name: except }) },
  }));
}

/**
 * Allows writing PKI roles for kubeconfigs. `cke-client init` can't write these roles, because the groups of a kubeconfig are not known
 * in advance. The roles must limit certificates to 48 hours.
 */
export function kubeconfigRoleRule(cluster: string): Rule {
  return {
    path: `${authorityMount(cluster, 'kubernetes')}/roles/${kubeconfigRolePrefix}*`,
    capabilities: ['create', 'update'],
    required: ['max_ttl'],
    allowed: { max_ttl: [`${kubeconfigMaxTtlSeconds}`], '*': [] },
    refused: { not_after: [] },
  };
}

/**
 * Allows writing PKI roles for CertificateSigningRequests. Their certificates get the lifetime of the approved request, which may be long.
 * Administrator groups are denied, so that these roles can't produce long-lived administrator certificates.
 */
function signingRoleRule(cluster: string): Rule {
  return {
    path: `${authorityMount(cluster, 'kubernetes')}/roles/${signingRolePrefix}*`,
    capabilities: ['create', 'update'],
    // Allows any string, but no list: older releases of Vault compare a list only as a whole, and would miss a denied group inside it.
    allowed: { organization: ['**'], '*': [] },
    refused: { ...lifetimeOverrides, organization: administratorGroups.map((group) => `*${group}*`) },
  };
}

function rotationRules(mount: string): Rule[] {
  return [
    { path: `${mount}/tidy`, capabilities: ['update'] },
    { path: `${mount}/issuers`, capabilities: ['list'] },
    { path: `${mount}/issuer/+/json`, capabilities: ['read'] },
    { path: `${mount}/issuer/+`, capabilities: ['delete'] },
    { path: `${mount}/issuers/generate/root/internal`, capabilities: ['create', 'update'] },
    { path: `${mount}/config/issuers`, capabilities: ['create', 'update'] },
    { path: `${mount}/keys`, capabilities: ['list'] },
    { path: `${mount}/key/+`, capabilities: ['delete'] },
  ];
}

function secretAndTokenRules(cluster: string): Rule[] {
  return [
    ...(['ssh', 'service-account', 'encryption', 'notifications', 'registries'] as const).map((name) => ({
      path: secretPath(cluster, name),
      capabilities: name === 'service-account' ? ['create', 'read', 'update'] : ['read'],
    })),
    // The worker may not update or delete these keys, so it can't destroy a key that encrypts Secrets.
    { path: encryptionKeyPath(cluster, '+'), capabilities: ['create', 'read'] },
    { path: bucketSecretPath(cluster, '+'), capabilities: ['read'] },
    ...userSecretRules(cluster),
    ...tokenRules,
  ];
}

/** Allows access to the data of Secrets that users define with `resource set`. */
export function userSecretRules(cluster: string): Rule[] {
  const path = resourceSecretPath(cluster, { namespace: '+', name: '+' });
  return [
    { path, capabilities: ['create', 'read', 'update'] },
    { path: path.replace('/data/', '/metadata/'), capabilities: ['delete'] },
  ];
}

/** Every token may be renewed and looked up by its owner. */
export const tokenRules: readonly Rule[] = [
  { path: 'auth/token/renew-self', capabilities: ['update'] },
  { path: 'auth/token/lookup-self', capabilities: ['read'] },
];

/**
 * Allows issuing certificates with the single PKI role of vault-kms, and setting the CAs that the plugin's cert auth role trusts. That
 * role's networks, names and policies can't be changed. Also allows reading and rotating the transit key, and disabling its old versions.
 */
function kmsRules(cluster: string): Rule[] {
  const mount = authorityMount(cluster, kmsPluginAuthority);
  return [
    ...issuingRules(mount, kmsRoleName),
    ...rotationRules(mount),
    { path: kmsLoginRolePath(cluster), capabilities: ['read', 'update'], allowed: { certificate: [] } },
    { path: transitKeyPath(cluster), capabilities: ['read'] },
    { path: transitKeyPath(cluster, 'rotate'), capabilities: ['update'] },
    { path: transitKeyPath(cluster, 'config'), capabilities: ['update'], allowed: { min_decryption_version: [] } },
  ];
}

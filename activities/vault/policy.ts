import { authorities, pluginAuthority } from '../../cluster/certificates/certificate.ts';
import { kmsRoleName } from '../../cluster/components/vault-kms.ts';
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
} from './paths.ts';
import { administratorGroups, kubeconfigSeconds } from './roles.ts';

/**
 * Allowed values per field of a request; an empty list allows any. The field `*` means all others. A `*` at the beginning or the end of a
 * value matches any text.
 */
type Fields = Readonly<Record<string, readonly string[]>>;

/**
 * A rule of a policy. A request must have the `required` fields, may have only the `allowed` ones, and must not have the `refused` ones.
 */
export interface Rule {
  path: string;
  capabilities: readonly string[];
  required?: readonly string[];
  allowed?: Fields;
  refused?: Fields;
}

/**
 * The worker's policy for one cluster, in HCL. It may issue and sign certificates by existing roles, tidy them, read the CAs and the
 * cluster's secrets, store data of users' Secrets, renew its own token, and replace its own secret-id. For rotations it may create a root
 * whose key stays in Vault, choose the default issuer, delete an issuer with its key, set the CAs that the plugin's login trusts, add key
 * pairs for tokens and keys for Secrets, rotate the transit key, and drop its old versions. It may never wrap or unwrap with the transit
 * key, export or import keys, or use `sys/` or another cluster's paths. The payload keys of the Temporal namespace are shared by its
 * clusters.
 */
export function clusterPolicy(cluster: string, namespace: string): string {
  return [...administratorRules(cluster, namespace), ...exchangeRules(cluster)].map(ruleText).join('');
}

/** An administrator's rights in Vault for one cluster: the worker's rights, without the worker's own login. */
export function administratorRules(cluster: string, namespace: string): Rule[] {
  return [
    ...authorities.flatMap((authority) => authorityRules(authorityMount(cluster, authority))),
    // Allows signing CertificateSigningRequests, only with the roles meant for them.
    {
      path: `${authorityMount(cluster, 'kubernetes')}/sign/${signingRolePrefix}*`,
      capabilities: ['create', 'update'],
      refused: longer,
    },
    kubeconfigRoleRule(cluster),
    signingRoleRule(cluster),
    ...ownRules(cluster),
    ...kmsRules(cluster),
    { path: payloadKeysPath(namespace), capabilities: ['read'] },
  ];
}

function exchangeRules(cluster: string): Rule[] {
  return ['secret-id', 'secret-id/lookup', 'secret-id/destroy'].map((name) => ({
    path: `auth/approle/role/${identityName(cluster)}/${name}`,
    capabilities: ['update'],
  }));
}

/** A rule in HCL. */
export function ruleText({ path, capabilities, required, allowed, refused }: Rule): string {
  const demanded = required === undefined ? '' : `  required_parameters = ${JSON.stringify(required)}\n`;
  const parameters = demanded + fieldsText('allowed', allowed) + fieldsText('denied', refused);
  return `path "${path}" {\n  capabilities = ${JSON.stringify(capabilities)}\n${parameters}}\n`;
}

function fieldsText(kind: 'allowed' | 'denied', fields: Fields | undefined): string {
  if (fields === undefined) return '';
  const lines = Object.entries(fields).map(
    ([field, values]) => `    ${JSON.stringify(field)} = ${JSON.stringify(values)}\n`,
  );
  return `  ${kind}_parameters = {\n${lines.join('')}  }\n`;
}

/** These parameters would override the mount's limit for the lifetime (mounts.ts). */
const longer = { max_ttl: [], not_after: [] };

function authorityRules(mount: string): Rule[] {
  return [...issuingRules(mount, '*'), ...rotationRules(mount)];
}

/** Allows issuing certificates with PKI roles of this name, by the default issuer or a named one. Denies the common names in `except`. */
export function issuingRules(mount: string, role: string, except: readonly string[] = []): Rule[] {
  return [`issue/${role}`, `issuer/+/issue/${role}`].map((path) => ({
    path: `${mount}/${path}`,
    capabilities: ['create', 'update'],
    refused: { ...longer, ...(except.length > 0 && { common_name: except }) },
  }));
}

/** Allows writing PKI roles for kubeconfigs, whose groups are not known beforehand. Their certificates expire after 48 hours. */
export function kubeconfigRoleRule(cluster: string): Rule {
  return {
    path: `${authorityMount(cluster, 'kubernetes')}/roles/${kubeconfigRolePrefix}*`,
    capabilities: ['create', 'update'],
    required: ['max_ttl'],
    allowed: { max_ttl: [`${kubeconfigSeconds}`], '*': [] },
    refused: { not_after: [] },
  };
}

/**
 * Allows writing PKI roles for CertificateSigningRequests. Their certificates get whatever lifetime was approved, so administrator groups
 * are denied.
 */
function signingRoleRule(cluster: string): Rule {
  return {
    path: `${authorityMount(cluster, 'kubernetes')}/roles/${signingRolePrefix}*`,
    capabilities: ['create', 'update'],
    // Allows any string, but no list: older releases of Vault compare a list only as a whole.
    allowed: { organization: ['**'], '*': [] },
    refused: { ...longer, organization: administratorGroups.map((group) => `*${group}*`) },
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

function ownRules(cluster: string): Rule[] {
  return [
    ...(['ssh', 'service-account', 'encryption', 'notifications', 'registries'] as const).map((name) => ({
      path: secretPath(cluster, name),
      capabilities: name === 'service-account' ? ['create', 'read', 'update'] : ['read'],
    })),
    // Neither update nor delete, so that the worker can't lose a key that encrypts Secrets.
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
 * Allows issuing certificates for vault-kms with its one PKI role, and setting which CAs its login trusts. The login's networks, names and
 * policies can't be changed. Also allows reading and rotating the transit key, and dropping its versions.
 */
function kmsRules(cluster: string): Rule[] {
  const mount = authorityMount(cluster, pluginAuthority);
  return [
    ...issuingRules(mount, kmsRoleName),
    ...rotationRules(mount),
    { path: kmsLoginRolePath(cluster), capabilities: ['read', 'update'], allowed: { certificate: [] } },
    { path: transitKeyPath(cluster), capabilities: ['read'] },
    { path: transitKeyPath(cluster, 'rotate'), capabilities: ['update'] },
    { path: transitKeyPath(cluster, 'config'), capabilities: ['update'], allowed: { min_decryption_version: [] } },
  ];
}

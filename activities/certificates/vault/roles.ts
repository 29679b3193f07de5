import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../../cluster/canonical.ts';
import { frontProxyUser, kmsUser, kubeletClientUser } from '../../../cluster/certificates/catalogue.ts';
import { adminDefaults } from '../../../cluster/certificates/certificate.ts';
import {
  kmsPluginAuthority,
  type Authority,
  type CertificateKind,
  type CertificateRequest,
} from '../../../cluster/certificates/certificate.ts';
import { administratorsGroup } from '../../../cluster/declaration/defaults.ts';
import type { VaultClient } from '../../vault/client.ts';
import { kubeconfigRolePrefix } from '../../vault/paths.ts';

// A PKI role defines which certificates Vault may issue. `cke-client init` writes the roles with an operator's token, and the Temporal
// worker uses them to issue certificates. The worker itself may write only two kinds of roles (see policy.ts): roles for kubeconfigs, whose
// certificates expire after 48 hours, and roles for CertificateSigningRequests.

/** Vault does not store certificates with a lifetime of at most this many hours: they expire before anybody could revoke them. */
export const noStoreMaxHours = 48;

/** Certificates are backdated, because the nodes' clocks may be behind Vault's. */
export const backdatingSeconds = 300;

/** Groups with all rights in Kubernetes: `system:masters`, and the group of our ClusterRoleBinding. */
export const administratorGroups: readonly string[] = ['system:masters', administratorsGroup];

/**
 * Whether a group's name contains the name of an administrator group. The Vault policy denies all such names for
 * CertificateSigningRequests, because it can only search the comma-separated groups for a substring (policy.ts).
 */
export function containsAdminGroupName(group: string): boolean {
  return administratorGroups.some((name) => group.includes(name));
}

/** `max_ttl` of each role for kubeconfigs. */
export const kubeconfigMaxTtlSeconds = adminDefaults.maximumTtlHours * 3600;

/** What a role lets Vault put into a certificate. */
interface RoleLimits {
  authority: Authority;
  /** The only allowed name. If absent, any name and any address is allowed, since nodes come and go. */
  commonName?: string;
  organizations?: readonly string[];
  usages: readonly ('client' | 'server')[];
  /** Longest lifetime in hours. If absent, the mount's limit applies (mounts.ts). */
  maxLifetimeHours?: number;
}

const server = ['server'] as const;
const client = ['client'] as const;
const clientAndServer = ['client', 'server'] as const;

const roleLimitsByKind: Readonly<Record<Exclude<CertificateKind, 'admin'>, RoleLimits>> = {
  'etcd-server': { authority: 'server', usages: server },
  'etcd-peer': { authority: 'etcd-peer', usages: clientAndServer },
  'apiserver-etcd-client': { authority: 'etcd-client', commonName: 'kube-apiserver', usages: client },
  'etcd-rivers': { authority: 'etcd-client', commonName: 'etcd-rivers', usages: client },
  'etcd-root': { authority: 'etcd-client', commonName: 'root', usages: client, maxLifetimeHours: 2 },
  'etcd-user': { authority: 'etcd-client', usages: client },
  apiserver: { authority: 'kubernetes', usages: server },
  'apiserver-kubelet-client': { authority: 'kubernetes', commonName: kubeletClientUser, usages: client },
  'controller-manager': {
    authority: 'kubernetes',
    organizations: ['system:kube-controller-manager'],
    usages: clientAndServer,
  },
  scheduler: { authority: 'kubernetes', organizations: ['system:kube-scheduler'], usages: clientAndServer },
  kubelet: { authority: 'kubernetes', organizations: ['system:nodes'], usages: clientAndServer },
  'kube-proxy': {
    authority: 'kubernetes',
    commonName: 'system:kube-proxy',
    organizations: ['system:node-proxier'],
    usages: client,
  },
  'front-proxy': { authority: 'kubernetes-aggregation', commonName: frontProxyUser, usages: client },
  webhook: { authority: 'kubernetes-webhook', usages: server },
  'vault-kms': { authority: kmsPluginAuthority, commonName: kmsUser, usages: client },
};

/** etcd users that don't belong to applications. */
export const reservedEtcdUsers = Object.values(roleLimitsByKind).flatMap(({ authority, commonName }) =>
  authority === 'etcd-client' && commonName !== undefined ? [commonName] : [],
);

const kubeconfigLimits = (organizations: readonly string[]): RoleLimits => ({
  authority: 'kubernetes',
  organizations,
  usages: client,
  maxLifetimeHours: adminDefaults.maximumTtlHours,
});

/** The roles that `cke-client init` writes: one per certificate kind, and one per group of administrators. */
export const rolesWrittenByInit = [
  ...Object.entries(roleLimitsByKind).map(([kind, allowed]) => ({
    name: roleNameForKind(kind),
    ...roleDefinition(allowed),
  })),
  ...administratorGroups.map((group) => ({
    name: roleNameForGroups([group]),
    ...roleDefinition(kubeconfigLimits([group])),
  })),
];

function roleDefinition(allowed: RoleLimits) {
  return { authority: allowed.authority, parameters: parametersOf(allowed) };
}

/** Name of the role for a request. */
export function roleName({ kind, organizations }: Pick<CertificateRequest, 'kind' | 'organizations'>): string {
  return kind === 'admin' ? roleNameForGroups(organizations) : roleNameForKind(kind);
}

/**
 * A role is named after its certificate kind. The exception is `etcd-user`, whose role is `etcd-user-any`: if an older release created a
 * person's Vault login, its policy allows only roles that match `etcd-user-*` or `admin-*`.
 */
function roleNameForKind(kind: string): string {
  return kind === 'etcd-user' ? 'etcd-user-any' : kind;
}

function roleNameForGroups(groups: readonly string[]): string {
  const [only = '', ...others] = groups;
  if (others.length === 0 && administratorGroups.includes(only)) return `admin-${only.replace(':', '-')}`;
  const digest = createHash('sha256').update(canonicalJson(groups.toSorted())).digest('hex');
  return `${kubeconfigRolePrefix}${digest.slice(0, 12)}`;
}

/** A role's parameters. Sets every parameter that could make the role more permissive, so that a comparison detects tampering. */
function parametersOf({ commonName, organizations = [], usages, maxLifetimeHours }: RoleLimits) {
  return {
    allowed_domains: commonName === undefined ? [] : [commonName],
    allow_any_name: commonName === undefined,
    allow_ip_sans: commonName === undefined,
    allow_bare_domains: true,
    allow_subdomains: false,
    allow_glob_domains: false,
    allow_localhost: false,
    allow_wildcard_certificates: false,
    allowed_domains_template: false,
    allow_token_displayname: false,
    enforce_hostnames: false,
    allowed_uri_sans: [] as string[],
    allowed_other_sans: [] as string[],
    organization: [...organizations],
    server_flag: usages.includes('server'),
    client_flag: usages.includes('client'),
    code_signing_flag: false,
    email_protection_flag: false,
    key_usage: ['DigitalSignature'],
    ext_key_usage_oids: [] as string[],
    key_type: 'ec',
    key_bits: 256,
    require_cn: true,
    basic_constraints_valid_for_non_ca: false,
    max_ttl: (maxLifetimeHours ?? 0) * 3600,
    not_before_duration: backdatingSeconds,
    no_store: maxLifetimeHours !== undefined && maxLifetimeHours <= noStoreMaxHours,
    generate_lease: false,
    issuer_ref: 'default',
  };
}

export interface RoleCall {
  client: VaultClient;
  token: string;
  /** API path of the role. */
  path: string;
}

/**
 * Writes the PKI role for a request, using the Vault token of the Temporal worker or of a person. The current policy allows this only for
 * kubeconfig roles. A policy written by an older release allows it for all roles.
 * @throws CkeError VaultDenied when only `cke-client init` may write the role, other Vault… codes
 */
export async function writeRoleOf(
  { client: vault, token, path }: RoleCall,
  request: CertificateRequest,
): Promise<void> {
  const { kind, organizations, issuer = 'default' } = request;
  const { max_ttl, ...parameters } = parametersOf(
    kind === 'admin' ? kubeconfigLimits(organizations) : roleLimitsByKind[kind],
  );
  // Sent as a string, because the policy can compare `max_ttl` only as a string, not as a number.
  const body = { ...parameters, max_ttl: `${max_ttl}`, issuer_ref: issuer };
  await vault.write({ path, token, body, shape: z.unknown() });
}

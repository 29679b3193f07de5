import { CkeError } from '../errors.ts';
import { apiServiceAddress, clusterDomain } from '../declaration/cluster-addresses.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { addressNumber } from '../declaration/subnet.ts';
import {
  adminDefaults,
  kmsPluginAuthority,
  type Authority,
  type CertificateKind,
  type CertificateRequest,
} from './certificate.ts';
import { signingIssuerFields } from './trust.ts';

/**
 * The user name with which API servers authenticate to kubelets. The user must be bound to the ClusterRole `system:kubelet-api-admin` or
 * to our own ClusterRole. (Cybozu's CKE uses the API server's serving certificate, with the user name `kubernetes`.)
 */
export const kubeletClientUser = 'kube-apiserver-kubelet-client';

/** The only name that an API server accepts from an aggregating proxy (`--requestheader-allowed-names`). */
export const frontProxyUser = 'front-proxy-client';

/** The only common name that Vault accepts when vault-kms logs in. */
export const kmsUser = 'vault-kms';

/** Kinds of certificates that identify a node. Each node has its own certificate of these kinds. */
export type NodeCertificateKind =
  'etcd-server' | 'etcd-peer' | 'apiserver' | 'controller-manager' | 'scheduler' | 'kubelet';

/** Longest lifetime, in hours (ten years): no certificate outlives its CA. */
const maxLifetimeHours = 87_600;

type CertificateSettings = Pick<Declaration, 'certificates' | 'service_subnet' | 'options' | 'trust'>;

/** Kinds of certificates that name a person, an application or a Service. The caller has to pass that name. */
type CallerNamedKind = 'admin' | 'etcd-user' | 'webhook';

type ClientKind = Exclude<CertificateKind, NodeCertificateKind | CallerNamedKind>;

export type CatalogueEntry =
  | { kind: NodeCertificateKind; declaration: CertificateSettings; node: NodeDeclaration }
  | { kind: ClientKind; declaration: CertificateSettings; node?: NodeDeclaration }
  | { kind: 'webhook'; declaration: CertificateSettings; service: { namespace: string; name: string } }
  | { kind: 'etcd-user'; declaration: CertificateSettings; user: string; ttlHours?: number }
  | { kind: 'admin'; declaration: CertificateSettings; user?: string; groups?: readonly string[]; ttlHours?: number };

/**
 * Returns the desired certificate for an entry: subject, SANs, usages and lifetime. The SANs are exactly the declared identities (C-04).
 * The lifetime comes from the declaration, except that `admin` defaults to 2 hours and `etcd-root` always has 2 hours.
 * @throws CkeError InvalidRequest if the user or the lifetime is not allowed
 */
export function certificateRequest(entry: CatalogueEntry): CertificateRequest {
  const request = identityRequest(entry);
  return { ...request, ...signingIssuerFields(entry.declaration.trust, request.authority) };
}

function identityRequest(entry: CatalogueEntry): CertificateRequest {
  switch (entry.kind) {
    case 'etcd-server':
      return nodeCertificate(entry, { authority: 'server', commonName: entry.node.name, usages: ['server'] });
    case 'etcd-peer':
      return nodeCertificate(entry, {
        authority: 'etcd-peer',
        commonName: entry.node.name,
        usages: ['client', 'server'],
      });
    case 'apiserver':
      return nodeCertificate(entry, { authority: 'kubernetes', commonName: 'kubernetes', usages: ['server'] });
    // These components are API clients, and also serve their own health and metrics port.
    // (Cybozu's CKE gives them the API server's key.)
    case 'controller-manager':
      return nodeCertificate(entry, { ...systemUser('system:kube-controller-manager'), usages: ['client', 'server'] });
    case 'scheduler':
      return nodeCertificate(entry, { ...systemUser('system:kube-scheduler'), usages: ['client', 'server'] });
    case 'kubelet':
      return nodeCertificate(entry, {
        authority: 'kubernetes',
        commonName: `system:node:${entry.node.name}`,
        organizations: ['system:nodes'],
        usages: ['client', 'server'],
      });
    case 'webhook':
      return webhookCertificate(entry);
    case 'etcd-user':
      return etcdUserCertificate(entry);
    case 'admin':
      return adminCertificate(entry);
    default:
      return { ...clientCertificate(clientIdentities[entry.kind]), kind: entry.kind, ...lifetimeOf(entry) };
  }
}

interface Identity {
  authority: Authority;
  commonName: string;
  organizations?: string[];
}

const clientIdentities: Record<ClientKind, Identity> = {
  'apiserver-etcd-client': { authority: 'etcd-client', commonName: 'kube-apiserver' },
  'etcd-root': { authority: 'etcd-client', commonName: 'root' },
  /**
   * Used only for TLS health checks. No etcd user has this name, so the certificate can't read keys once etcd authentication is enabled.
   */
  'etcd-rivers': { authority: 'etcd-client', commonName: 'etcd-rivers' },
  'apiserver-kubelet-client': { authority: 'kubernetes', commonName: kubeletClientUser },
  'kube-proxy': { ...systemUser('system:kube-proxy'), organizations: ['system:node-proxier'] },
  'front-proxy': { authority: 'kubernetes-aggregation', commonName: frontProxyUser },
  'vault-kms': { authority: kmsPluginAuthority, commonName: kmsUser },
};

function systemUser(name: string): Identity {
  return { authority: 'kubernetes', commonName: name, organizations: [name] };
}

function clientCertificate({ authority, commonName, organizations = [] }: Identity) {
  return { authority, commonName, organizations, dnsNames: [], ipAddresses: [], usages: ['client'] as const };
}

function nodeCertificate(
  entry: Extract<CatalogueEntry, { kind: NodeCertificateKind }>,
  { organizations = [], ...identity }: Identity & Pick<CertificateRequest, 'usages'>,
): CertificateRequest {
  const { kind, declaration, node } = entry;
  const nodeNames = node.name === node.address ? [] : [node.name];
  const serviceAddresses = kind === 'apiserver' ? [apiServiceAddress(declaration)] : [];
  const extraSans = kind === 'apiserver' ? (declaration.certificates.sans ?? []) : [];
  const isAddress = (name: string) => addressNumber(name) !== undefined;
  return {
    kind,
    ...identity,
    node: node.name,
    organizations,
    dnsNames: unique([
      ...dnsNames(kind, declaration),
      ...(kind === 'etcd-peer' ? [] : nodeNames),
      ...extraSans.filter((name) => !isAddress(name)),
    ]),
    ipAddresses: unique(['127.0.0.1', node.address, ...serviceAddresses, ...extraSans.filter(isAddress)]),
    ...lifetimeOf(entry),
  };
}

function dnsNames(kind: NodeCertificateKind, declaration: CertificateSettings): string[] {
  const namesByKind: Record<NodeCertificateKind, string[]> = {
    'etcd-server': ['localhost', 'cke-etcd', 'cke-etcd.kube-system', 'cke-etcd.kube-system.svc'],
    'etcd-peer': [],
    apiserver: ['localhost', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc'],
    'controller-manager': ['localhost'],
    scheduler: ['localhost'],
    kubelet: ['localhost'],
  };
  const names = namesByKind[kind];
  return kind === 'apiserver' ? [...names, `kubernetes.default.svc.${clusterDomain(declaration)}`] : names;
}

/** The serving certificate of an admission webhook. It has the three names that an API server may use for the webhook's Service. */
function webhookCertificate({ service, ...entry }: Extract<CatalogueEntry, { kind: 'webhook' }>): CertificateRequest {
  const { namespace, name } = service;
  return {
    kind: 'webhook',
    authority: 'kubernetes-webhook',
    commonName: `${namespace}/${name}`,
    organizations: [],
    dnsNames: [name, `${name}.${namespace}`, `${name}.${namespace}.svc`],
    ipAddresses: [],
    usages: ['server'],
    ...lifetimeOf({ ...entry, service }),
  };
}

/**
 * The certificate of an application's etcd user. etcd takes the common name as the user name (C-04). Names of the cluster's own etcd
 * clients are refused, so that an application can't impersonate those clients.
 */
function etcdUserCertificate(entry: Extract<CatalogueEntry, { kind: 'etcd-user' }>): CertificateRequest {
  const { user, declaration, ttlHours = declaration.certificates.lifetime_hours } = entry;
  const isReserved = Object.values(clientIdentities).some(
    (one) => one.authority === 'etcd-client' && one.commonName === user,
  );
  if (isReserved) throw invalidSubjectNameError(user, 'a name that is not root, kube-apiserver or etcd-rivers');
  requireSubjectName(user);
  if (!(ttlHours > 0 && ttlHours <= maxLifetimeHours)) throw lifetimeOutOfBounds(ttlHours, maxLifetimeHours);
  const identity: Identity = { authority: 'etcd-client', commonName: user };
  return { ...clientCertificate(identity), kind: 'etcd-user', ...shortLifetime(ttlHours) };
}

function adminCertificate(entry: Extract<CatalogueEntry, { kind: 'admin' }>): CertificateRequest {
  const { user = adminDefaults.user, groups = adminDefaults.groups, ttlHours = adminDefaults.ttlHours } = entry;
  if (!(ttlHours > 0 && ttlHours <= adminDefaults.maximumTtlHours))
    throw lifetimeOutOfBounds(ttlHours, adminDefaults.maximumTtlHours);
  for (const name of [user, ...groups]) requireSubjectName(name);
  const identity: Identity = { authority: 'kubernetes', commonName: user, organizations: [...groups] };
  return { ...clientCertificate(identity), kind: 'admin', ...shortLifetime(ttlHours) };
}

/**
 * Names that begin with `system:` are refused, except `system:masters`: a name such as `system:node:…` would impersonate a component. A
 * `*` is refused because Vault would read it as a wildcard.
 */
function requireSubjectName(name: string): void {
  const reserved = name.startsWith('system:') && name !== 'system:masters';
  if (!reserved && /^[A-Za-z0-9][A-Za-z0-9:._@/-]{0,63}$/.test(name)) return;
  const characters = 'up to 64 letters, digits and : . _ @ / -';
  throw invalidSubjectNameError(name, `${characters}, not beginning with "system:" (except system:masters)`);
}

function invalidSubjectNameError(name: string, want: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'this user or group name is not allowed in a certificate',
    got: JSON.stringify(name.slice(0, 80)),
    want,
    remedy: 'never',
  });
}

function lifetimeOutOfBounds(hours: number, maxHours: number): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: 'the requested certificate lifetime is out of bounds',
    got: `${hours} hours`,
    want: `more than 0 and at most ${maxHours} hours`,
    remedy: 'never',
  });
}

function lifetimeOf({ kind, declaration }: CatalogueEntry) {
  if (kind === 'etcd-root') return shortLifetime(2);
  const { lifetime_hours, renew_before_hours } = declaration.certificates;
  return { lifetimeHours: lifetime_hours, renewBeforeHours: renew_before_hours };
}

function shortLifetime(hours: number) {
  return { lifetimeHours: hours, renewBeforeHours: hours / 2 };
}

function unique(names: string[]): string[] {
  return [...new Set(names)];
}

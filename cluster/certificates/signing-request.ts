import type { Declaration } from '../declaration/declaration.ts';
import { flagOf } from '../declaration/extra-args.ts';

export type SubjectDetail = 'country' | 'province' | 'locality' | 'street_address' | 'postal_code' | 'ou';

/** The contents of a CertificateSigningRequest. Approving the request approves exactly these fields. */
export interface SigningRequest {
  signer: string;
  commonName: string;
  organizations: string[];
  /** Other parts of the subject. Kubernetes ignores them, but they end up in the certificate. */
  details: Partial<Record<SubjectDetail, string[]>>;
  dnsNames: string[];
  ipAddresses: string[];
  emailAddresses: string[];
  uris: string[];
  /** Key usages in Kubernetes' spelling, e.g. `client auth`. */
  usages: string[];
  expirationSeconds?: number;
}

/** An approved CertificateSigningRequest that has no certificate yet. */
export interface ApprovedRequest {
  name: string;
  signer: string;
}

interface Signer {
  /** What the certificate may be used for. */
  usage: 'client' | 'server';
  /** The signer's name in the kube-controller-manager flag `--cluster-signing-<name>-cert-file`. */
  flag: string;
  /** The signer's rules, in the order in which they are checked. A rule returns a message if the request violates it. */
  rules: ((request: SigningRequest) => string | undefined)[];
}

/**
 * The built-in signers of Kubernetes and their rules. `kubernetes.io/legacy-unknown` is omitted, because the API has rejected requests for
 * that signer since Kubernetes 1.22.
 */
const signers: ReadonlyMap<string, Signer> = new Map([
  [
    'kubernetes.io/kube-apiserver-client',
    { usage: 'client', flag: 'kube-apiserver-client', rules: [validateNoMastersGroup, validateClientUsages] },
  ],
  [
    'kubernetes.io/kube-apiserver-client-kubelet',
    {
      usage: 'client',
      flag: 'kubelet-client',
      rules: [validateNodeSubject, validateNoSans, exactUsagesValidator('client auth')],
    },
  ],
  [
    'kubernetes.io/kubelet-serving',
    {
      usage: 'server',
      flag: 'kubelet-serving',
      rules: [validateNodeSubject, validateServerSans, exactUsagesValidator('server auth')],
    },
  ],
]);

/**
 * Whether `name` is a built-in signer of Kubernetes. This program signs only for built-in signers; other signers have their own
 * controllers.
 */
export const isBuiltInSigner = (name: string): boolean => signers.has(name);

/** What the signer's certificates may be used for. */
export const usageOf = ({ signer }: SigningRequest): 'client' | 'server' => signers.get(signer)?.usage ?? 'client';

/** Describes the first signer rule that the request violates. Returns undefined if the request may be signed. */
export function whyNotSigned(request: SigningRequest): string | undefined {
  const signer = signers.get(request.signer);
  if (signer === undefined) return `${request.signer} is not a built-in Kubernetes signer`;
  return signer.rules.map((rule) => rule(request)).find((because) => because !== undefined);
}

/** The shortest lifetime that the Kubernetes API accepts: twice the five minutes by which a certificate is backdated. */
const minLifetimeSeconds = 600;

/** Returns the requested lifetime in seconds, capped at the lifetime of the cluster's own certificates. */
export function secondsToLive(
  { expirationSeconds }: SigningRequest,
  { certificates }: Pick<Declaration, 'certificates'>,
): number {
  const longest = Math.round(certificates.lifetime_hours * 3600);
  return Math.min(longest, Math.max(minLifetimeSeconds, expirationSeconds ?? longest));
}

/**
 * Whether the declaration gives kube-controller-manager a CA for this signer. If so, kube-controller-manager signs the requests, and this
 * program does not.
 */
export function isSignedByControllerManager({ options }: Declaration, signer: string): boolean {
  const flags = options['kube-controller-manager'].extra_args.map((entry) => flagOf(entry)?.name);
  const signerFlag = `cluster-signing-${signers.get(signer)?.flag}-cert-file`;
  return flags.includes('cluster-signing-cert-file') || flags.includes(signerFlag);
}

/**
 * Refuses the group `system:masters`. The API server refuses such requests too, unless its CertificateSubjectRestriction admission plug-in
 * is disabled.
 */
function validateNoMastersGroup({ organizations }: SigningRequest): string | undefined {
  return organizations.includes('system:masters')
    ? 'a signing request cannot obtain the group system:masters; cke-client kubeconfig grants that group for a limited time'
    : undefined;
}

function validateClientUsages({ usages }: SigningRequest): string | undefined {
  const allowed = ['client auth', 'digital signature', 'key encipherment'];
  const forbidden = usages.find((usage) => !allowed.includes(usage));
  if (forbidden !== undefined) return `usage "${forbidden}" is not allowed, only ${quotedList(allowed)}`;
  return usages.includes('client auth') ? undefined : 'usage "client auth" is missing';
}

/** Allows `key encipherment` in addition to the required usages, because kubelets with an RSA key request it. */
function exactUsagesValidator(purpose: 'client auth' | 'server auth') {
  const required = [purpose, 'digital signature'];
  const allowed = [...required, 'key encipherment'];
  return ({ usages }: SigningRequest): string | undefined =>
    required.every((usage) => usages.includes(usage)) && usages.every((usage) => allowed.includes(usage))
      ? undefined
      : `usages are ${quotedList(usages)}, but must be ${quotedList(required)}, with or without "key encipherment"`;
}

function validateNodeSubject({ commonName, organizations }: SigningRequest): string | undefined {
  if (organizations.join() !== 'system:nodes')
    return `organizations are ${quotedList(organizations)}, but must be "system:nodes" alone`;
  return commonName.startsWith('system:node:')
    ? undefined
    : `common name "${commonName}" does not begin with system:node:`;
}

function validateNoSans(request: SigningRequest): string | undefined {
  const names = [request.dnsNames, request.ipAddresses, request.emailAddresses, request.uris].flat();
  return names.length === 0 ? undefined : `subjectAltNames are not allowed, but the request has "${names[0]}"`;
}

function validateServerSans({ dnsNames, ipAddresses, emailAddresses, uris }: SigningRequest): string | undefined {
  const [forbidden] = [...emailAddresses, ...uris];
  if (forbidden !== undefined)
    return `subjectAltNames must be DNS names or IP addresses, but the request has "${forbidden}"`;
  return dnsNames.length + ipAddresses.length > 0 ? undefined : 'the request has no DNS name and no IP address';
}

const quotedList = (values: string[]): string =>
  values.length === 0 ? 'none' : values.map((one) => `"${one}"`).join(', ');

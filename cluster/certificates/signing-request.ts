import type { Declaration } from '../declaration/declaration.ts';
import { flagOf } from '../declaration/extra-args.ts';

export type SubjectDetail = 'country' | 'province' | 'locality' | 'street_address' | 'postal_code' | 'ou';

/** The contents of a CertificateSigningRequest. An approval covers exactly these. */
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
  /** As Kubernetes spells them, e.g. `client auth`. */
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
  /** The part of kube-controller-manager's flags that names this signer: `--cluster-signing-…-cert-file`. */
  flag: string;
  /** The signer's rules, in the order in which they are checked. Each returns what is wrong, as a sentence. */
  rules: ((request: SigningRequest) => string | undefined)[];
}

/**
 * Kubernetes' own signers and their rules. `kubernetes.io/legacy-unknown` is not among them: the API accepts no request for it
 * since Kubernetes 1.22.
 */
const signers: ReadonlyMap<string, Signer> = new Map([
  [
    'kubernetes.io/kube-apiserver-client',
    { usage: 'client', flag: 'kube-apiserver-client', rules: [noAdministrator, clientUsages] },
  ],
  [
    'kubernetes.io/kube-apiserver-client-kubelet',
    { usage: 'client', flag: 'kubelet-client', rules: [nodeSubject, withoutNames, exactUsages('client auth')] },
  ],
  [
    'kubernetes.io/kubelet-serving',
    { usage: 'server', flag: 'kubelet-serving', rules: [nodeSubject, namesOfServer, exactUsages('server auth')] },
  ],
]);

/** Whether this program signs requests for this signer. Other signers have controllers of their own. */
export const isBuiltInSigner = (name: string): boolean => signers.has(name);

/** What the signer's certificates may be used for. */
export const usageOf = ({ signer }: SigningRequest): 'client' | 'server' => signers.get(signer)?.usage ?? 'client';

/** The first rule of the signer that the request breaks, as a sentence; undefined when it may be signed. */
export function whyNotSigned(request: SigningRequest): string | undefined {
  const signer = signers.get(request.signer);
  if (signer === undefined) return `${request.signer} is no signer of Kubernetes itself`;
  return signer.rules.map((rule) => rule(request)).find((because) => because !== undefined);
}

/** The shortest lifetime that the API accepts. The certificate's validity begins five minutes in the past. */
const shortestSeconds = 600;

/** The requested lifetime, but no longer than that of the cluster's own certificates. */
export function secondsToLive(
  { expirationSeconds }: SigningRequest,
  { certificates }: Pick<Declaration, 'certificates'>,
): number {
  const longest = Math.round(certificates.lifetime_hours * 3600);
  return Math.min(longest, Math.max(shortestSeconds, expirationSeconds ?? longest));
}

/**
 * Whether the declaration gives kube-controller-manager a CA for this signer. Then kube-controller-manager signs, and this program
 * doesn't.
 */
export function isSignedByControllerManager({ options }: Declaration, signer: string): boolean {
  const flags = options['kube-controller-manager'].extra_args.map((entry) => flagOf(entry)?.name);
  const own = `cluster-signing-${signers.get(signer)?.flag}-cert-file`;
  return flags.includes('cluster-signing-cert-file') || flags.includes(own);
}

/** Refuses the group `system:masters`. The API server refuses such requests too, unless that admission plug-in is disabled. */
function noAdministrator({ organizations }: SigningRequest): string | undefined {
  return organizations.includes('system:masters')
    ? 'the group system:masters is not given by request: cke-client kubeconfig gives it for some hours'
    : undefined;
}

function clientUsages({ usages }: SigningRequest): string | undefined {
  const allowed = ['client auth', 'digital signature', 'key encipherment'];
  const other = usages.find((usage) => !allowed.includes(usage));
  if (other !== undefined) return `usage "${other}" is not allowed, only ${listed(allowed)}`;
  return usages.includes('client auth') ? undefined : 'usage "client auth" is missing';
}

/** Kubelets with an RSA key ask for key encipherment, too. */
function exactUsages(purpose: 'client auth' | 'server auth') {
  const required = [purpose, 'digital signature'];
  const allowed = [...required, 'key encipherment'];
  return ({ usages }: SigningRequest): string | undefined =>
    required.every((usage) => usages.includes(usage)) && usages.every((usage) => allowed.includes(usage))
      ? undefined
      : `usages are ${listed(usages)}, and have to be ${listed(required)}, with or without "key encipherment"`;
}

function nodeSubject({ commonName, organizations }: SigningRequest): string | undefined {
  if (organizations.join() !== 'system:nodes')
    return `organizations are ${listed(organizations)}, and have to be "system:nodes" alone`;
  return commonName.startsWith('system:node:')
    ? undefined
    : `common name "${commonName}" does not begin with system:node:`;
}

function withoutNames(request: SigningRequest): string | undefined {
  const names = [request.dnsNames, request.ipAddresses, request.emailAddresses, request.uris].flat();
  return names.length === 0 ? undefined : `subjectAltNames are not allowed, and there is "${names[0]}"`;
}

function namesOfServer({ dnsNames, ipAddresses, emailAddresses, uris }: SigningRequest): string | undefined {
  const [other] = [...emailAddresses, ...uris];
  if (other !== undefined) return `subjectAltNames are DNS names and IP addresses only, and there is "${other}"`;
  return dnsNames.length + ipAddresses.length > 0 ? undefined : 'there is no DNS name and no IP address in it';
}

const listed = (some: string[]): string => (some.length === 0 ? 'none' : some.map((one) => `"${one}"`).join(', '));

import { componentsOf } from '../components/component-spec.ts';
import { parseSpec } from '../components/drift.ts';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { whyNotObserved, type Observation } from '../observation.ts';
import type { CertificateKind, CertificateRequest } from './certificate.ts';
import { lifetimesOf, renewsAt, expiryStateOf } from './expiry.ts';
import { heldCertificates } from './held.ts';

/** A certificate that a node holds, as shown to operators and exported in metrics. Times are RFC 3339. */
export interface CertificateView {
  kind: CertificateKind;
  node: string;
  component: Component;
  /** E.g. `CN=system:node:cp-1, O=system:nodes`. */
  subject: string;
  /** DNS names, then IP addresses. */
  sans: string[];
  serial: string;
  notBefore: string;
  notAfter: string;
  /** Starts at 1, and increases when an operator orders the certificate to be reissued. */
  generation: number;
  /** When the certificate will be renewed automatically. */
  renewsAt: string;
  state: ReturnType<typeof expiryStateOf>;
}

export interface CertificatesView {
  cluster: string;
  at: string;
  certificates: CertificateView[];
  /** Nodes whose certificates could not be observed, with the reason. */
  unknown: { node: string; because: string }[];
}

export interface CertificateScope {
  kind?: CertificateKind;
  node?: string;
}

interface ObservedCluster {
  declaration: Declaration;
  observation: Observation;
}

/** Lists the certificates that the nodes hold. `scope` can limit the list to one node or one kind. This function is pure. */
export function viewCertificates(
  { declaration, observation }: ObservedCluster,
  scope: CertificateScope = {},
): CertificatesView {
  const nodes = declaration.nodes.filter(({ name }) => (scope.node ?? name) === name);
  const certificates = nodes.flatMap((node) =>
    componentsOf(declaration, node).flatMap((component) =>
      viewComponent({ declaration, observation }, { node: node.name, component }),
    ),
  );
  const unknown = nodes.flatMap(({ name }) => {
    const seen = observation.nodes[name];
    return seen?.state === 'observed' ? [] : [{ node: name, because: whyNotObserved(seen) }];
  });
  return {
    cluster: declaration.name,
    at: observation.at,
    certificates: certificates.filter(({ kind }) => (scope.kind ?? kind) === kind),
    unknown,
  };
}

function viewComponent(
  { declaration, observation }: ObservedCluster,
  { node, component }: { node: string; component: Component },
): CertificateView[] {
  const seen = observation.nodes[node];
  const specText = seen?.state === 'observed' ? seen.containers[component]?.spec : undefined;
  const files = parseSpec(specText ?? '')?.files ?? [];
  const { renewBeforeHours } = lifetimesOf(declaration);
  return heldCertificates(observation, node, component).map(({ generation = 1, ...certificate }) => {
    const file = files.find((each) => 'certificate' in each && each.certificate.kind === certificate.kind);
    const request = file && 'certificate' in file ? file.certificate : undefined;
    return {
      ...certificate,
      node,
      component,
      subject: subjectOf(request),
      sans: [...(request?.dnsNames ?? []), ...(request?.ipAddresses ?? [])],
      generation,
      renewsAt: new Date(renewsAt(certificate, renewBeforeHours)).toISOString(),
      state: expiryStateOf(certificate, observation.at, renewBeforeHours),
    };
  });
}

function subjectOf(request: CertificateRequest | undefined): string {
  if (request === undefined) return 'not known';
  return [`CN=${request.commonName}`, ...request.organizations.map((name) => `O=${name}`)].join(', ');
}

/** Whether the certificates need an operator's attention: a certificate is overdue or expired, or a node could not be observed. */
export function certificatesNeedAttention({
  certificates,
  unknown,
}: Pick<CertificatesView, 'certificates' | 'unknown'>): boolean {
  return unknown.length > 0 || certificates.some(({ state }) => state === 'overdue' || state === 'expired');
}

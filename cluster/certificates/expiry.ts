import type { Declaration } from '../declaration/declaration.ts';
import type { CertificateKind, IssuedCertificate } from './certificate.ts';

const hourMs = 3_600_000;

/** Milliseconds by which Vault's clock and ours may differ. */
const maxClockSkewMs = 5 * 60_000;

/** An operator's order to reissue certificates. It covers all certificates, unless `kind` or `node` narrows it down. */
export interface ReissueOrder {
  /** The previous order's generation plus one. Matching certificates with a lower generation are renewed. */
  generation: number;
  kind?: CertificateKind;
  node?: string;
  by: string;
  /** RFC 3339. */
  at: string;
  /** Identifies the order, so that a retry does not record the order twice. */
  id: string;
}

/** Returns the generation for a newly issued certificate: the highest generation of all matching orders, or 1 if no order matches. */
export function wantedGeneration(
  orders: readonly ReissueOrder[],
  { kind, node }: { kind: CertificateKind; node: string },
): number {
  const matching = orders.filter((one) => (one.kind ?? kind) === kind && (one.node ?? node) === node);
  return Math.max(1, ...matching.map(({ generation }) => generation));
}

export interface RenewalInput {
  /** The certificates that one node holds for one component. */
  certificates: readonly IssuedCertificate[];
  node: string;
  /** Time of the observation, RFC 3339. */
  at: string;
  renewBeforeHours: number;
  lifetimeHours: number;
  /** Operators' orders to reissue certificates. These are not CA rotations. */
  rotations?: readonly ReissueOrder[];
}

/** The declared lifetimes, in the form that `whyRenew` takes. */
export function lifetimesOf({ certificates }: Pick<Declaration, 'certificates'>) {
  const { lifetime_hours, renew_before_hours } = certificates;
  return { lifetimeHours: lifetime_hours, renewBeforeHours: renew_before_hours };
}

/** Why a component's certificates have to be renewed, as a sentence; undefined when no renewal is needed (C-03). */
export function whyRenew({
  certificates,
  node,
  at,
  renewBeforeHours,
  lifetimeHours,
  rotations = [],
}: RenewalInput): string | undefined {
  if (certificates.length === 0) return undefined;
  const now = Date.parse(at);
  const notYetValid = certificates.find(({ notBefore }) => Date.parse(notBefore) > now);
  if (notYetValid) return `its ${notYetValid.kind} certificate is not valid before ${notYetValid.notBefore}`;
  const [firstDue] = certificates
    .filter((one) => Date.parse(one.notAfter) - now <= renewBeforeHours * hourMs)
    .toSorted((a, b) => Date.parse(a.notAfter) - Date.parse(b.notAfter));
  if (firstDue) return `its ${firstDue.kind} certificate ${expiryVerb(firstDue, now)} at ${firstDue.notAfter}`;
  const tooLongLived = certificates.find(
    ({ notAfter }) => Date.parse(notAfter) - now > lifetimeHours * hourMs + maxClockSkewMs,
  );
  if (tooLongLived)
    return `its ${tooLongLived.kind} certificate ends at ${tooLongLived.notAfter}, which is later than its lifetime allows now`;
  const superseded = certificates.find((one) => (one.generation ?? 1) < wantedGeneration(rotations, { ...one, node }));
  if (superseded === undefined) return undefined;
  const wanted = wantedGeneration(rotations, { ...superseded, node });
  const order = rotations.find(({ generation }) => generation === wanted);
  return `${order?.by} asked for generation ${wanted} of its ${superseded.kind} certificate`;
}

const expiryVerb = ({ notAfter }: IssuedCertificate, now: number): string =>
  Date.parse(notAfter) <= now ? 'has expired' : 'expires';

/** Returns the time at which a certificate is renewed automatically, in milliseconds since the Unix epoch. */
export const renewsAt = ({ notAfter }: Pick<IssuedCertificate, 'notAfter'>, renewBeforeHours: number): number =>
  Date.parse(notAfter) - renewBeforeHours * hourMs;

/**
 * Returns the expiry state of a certificate. `due` means that the certificate should be renewed now. `overdue` means that at most half of
 * `renewBeforeHours` is left, so operators are warned.
 */
export function expiryStateOf(
  { notAfter }: Pick<IssuedCertificate, 'notAfter'>,
  at: string,
  renewBeforeHours: number,
): 'fresh' | 'due' | 'overdue' | 'expired' {
  const remainingMs = Date.parse(notAfter) - Date.parse(at);
  if (remainingMs <= 0) return 'expired';
  if (remainingMs <= (renewBeforeHours / 2) * hourMs) return 'overdue';
  return remainingMs <= renewBeforeHours * hourMs ? 'due' : 'fresh';
}

/** Describes the overdue or expired certificate that expires first. Returns undefined if no certificate is overdue or expired. */
export function describeOverdueCertificate(
  certificates: readonly IssuedCertificate[],
  at: string,
  renewBeforeHours: number,
): string | undefined {
  if (certificates.length === 0) return undefined;
  const overdue = certificates.filter((one) =>
    ['overdue', 'expired'].includes(expiryStateOf(one, at, renewBeforeHours)),
  );
  const [first] = overdue.toSorted((a, b) => Date.parse(a.notAfter) - Date.parse(b.notAfter));
  return first && `its ${first.kind} certificate expires at ${first.notAfter}, and was not renewed`;
}

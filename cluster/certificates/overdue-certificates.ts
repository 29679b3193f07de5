import { heldCertificates } from './held.ts';
import { describeOverdueCertificate } from './expiry.ts';
import { components } from '../components/component.ts';
import type { ExpiringCertificate } from '../plan.ts';
import type { Facts } from '../reconcile/facts.ts';

const maxListed = 20;

/**
 * Lists certificates whose renewal is long overdue, each with an explanation. These certificates will expire unless a person intervenes.
 */
export function overdueCertificates({
  declaration,
  observation,
}: Pick<Facts, 'declaration' | 'observation'>): ExpiringCertificate[] {
  const { renew_before_hours: hours } = declaration.certificates;
  const found = Object.keys(observation.nodes).flatMap((node) =>
    components.flatMap((component) => {
      const because = describeOverdueCertificate(heldCertificates(observation, node, component), observation.at, hours);
      return because === undefined ? [] : [{ node, component, because }];
    }),
  );
  return found.slice(0, maxListed);
}

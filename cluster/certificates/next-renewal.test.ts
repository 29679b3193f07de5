import { expect, test } from 'vitest';
import { converged, requireObservedNode } from '../reconcile/testing/fleet.ts';
import { secondsUntilRenewal } from './renewals.ts';

const hour = 3_600_000;

/** Returns the seconds until the next renewal. Takes one number per control plane: in how many hours its etcd certificate is due. */
function secondsUntilRenewalWith(...hours: number[]): number {
  const facts = converged();
  const { declaration, observation } = facts;
  for (const node of Object.keys(observation.nodes))
    for (const container of Object.values(requireObservedNode(facts, node).containers)) container.certificates = [];
  for (const [index, dueInHours] of hours.entries()) {
    const expiresAt = Date.parse(observation.at) + (dueInHours + declaration.certificates.renew_before_hours) * hour;
    const notAfter = new Date(expiresAt).toISOString();
    const container = requireObservedNode(facts, `cp-${index + 1}`).containers.etcd;
    if (container) container.certificates = [{ kind: 'etcd-peer', serial: '01', notBefore: observation.at, notAfter }];
  }
  return secondsUntilRenewal(facts);
}

test.each<[string, number[], number]>([
  ['without certificates, no renewal is scheduled', [], Infinity],
  ['the earliest of several renewals is scheduled', [5, 2, 9], 7200],
  [
    'a certificate that is already due is ignored; otherwise a pending or failing renewal would cause a wake-up every second',
    [-1, 3],
    10_800,
  ],
  ['no renewal is scheduled when all certificates are already due', [-1, 0], Infinity],
])('%s', (_name, hours, seconds) => {
  expect(secondsUntilRenewalWith(...hours)).toBe(seconds);
});

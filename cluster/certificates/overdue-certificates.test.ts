import { expect, test } from 'vitest';
import { overdueCertificates } from './renewals.ts';
import { converged, requireObservedNode } from '../reconcile/testing/fleet.ts';

const timeAfterDays = (count: number): string =>
  new Date(Date.parse('2026-01-01T00:00:00Z') + count * 86_400_000).toISOString();

/** The numbers are days until expiry. The renewal window (`renew_before_hours`) is the last 30 days by default. */
test.each([
  ['no, while there is still time for the automatic renewal', 20, []],
  ['yes, once half of the renewal window has passed', 14, ['cp-1 etcd']],
])('is an expiring certificate reported as overdue? %s', (_, daysLeft, expected) => {
  const facts = converged();
  facts.observation.at = timeAfterDays(0);
  const container = requireObservedNode(facts, 'cp-1').containers.etcd;
  if (container === undefined) throw new Error('expected an etcd container on cp-1');
  for (const { containers } of Object.values(facts.observation.nodes).filter((node) => node.state === 'observed'))
    for (const one of Object.values(containers)) one.certificates = [];
  container.certificates = [
    { kind: 'etcd-server', serial: '1', notBefore: timeAfterDays(-300), notAfter: timeAfterDays(daysLeft) },
  ];
  expect(overdueCertificates(facts).map(({ node, component }) => `${node} ${component}`)).toEqual(expected);
});

import { expect, test } from 'vitest';
import { vaultKmsEncryption, converged, declare, requireObservedNode } from '../reconcile/testing/fleet.ts';
import { certificatesNeedAttention, viewCertificates, type CertificatesView } from './view.ts';

/** The view on 2026-01-01. Certificates are renewed 30 days before expiry, and need attention from 15 days before expiry. */
function viewWith(notAfter: string): CertificatesView {
  const facts = converged(declare({ encryption: vaultKmsEncryption }));
  const container = requireObservedNode(facts, 'cp-2').containers['vault-kms'];
  if (container === undefined) throw new Error('no plugin');
  const issued = { kind: 'vault-kms' as const, serial: '01', notBefore: '2025-12-01T00:00:00Z', notAfter };
  container.certificates = [issued];
  return viewCertificates(facts);
}

test('the KMS plugin’s certificate is listed with its node, subject, renewal time and generation', () => {
  expect(viewWith('2026-12-01T00:00:00Z').certificates).toMatchObject([
    {
      node: 'cp-2',
      component: 'vault-kms',
      kind: 'vault-kms',
      subject: 'CN=vault-kms',
      sans: [],
      renewsAt: '2026-11-01T00:00:00.000Z',
      generation: 1,
      state: 'fresh',
    },
  ]);
});

test.each([
  ['fresh', '2026-02-01T00:00:01Z', 'no'],
  ['due', '2026-01-31T00:00:00Z', 'no'],
  ['due', '2026-01-16T00:00:01Z', 'no'],
  ['overdue', '2026-01-16T00:00:00Z', 'yes'],
  ['overdue', '2026-01-01T00:00:01Z', 'yes'],
  ['expired', '2026-01-01T00:00:00Z', 'yes'],
])('a certificate is %s if it expires at %s; needs attention: %s', (state, notAfter, needsAttention) => {
  const view = viewWith(notAfter);
  expect(view.certificates[0]?.state).toBe(state);
  expect(certificatesNeedAttention(view)).toBe(needsAttention === 'yes');
});

test('a node whose certificates can’t be observed is listed, and needs attention', () => {
  const facts = converged();
  facts.observation.nodes['worker-2'] = { state: 'unreachable', code: 'NodeUnreachable', because: 'no route to host' };
  const view = viewCertificates(facts);
  expect(view.unknown).toEqual([{ node: 'worker-2', because: 'no route to host' }]);
  expect(certificatesNeedAttention(view)).toBe(true);
  expect(certificatesNeedAttention(viewCertificates(facts, { node: 'worker-1' }))).toBe(false);
});

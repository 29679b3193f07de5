import { expect, test } from 'vitest';
import type { CertificateKind } from './certificate.ts';
import { wantedGeneration, whyRenew, type ReissueOrder } from './expiry.ts';

const at = '2026-11-01T00:00:00Z';

const certificate = (overrides: {
  notAfter?: string;
  notBefore?: string;
  generation?: number;
  kind?: CertificateKind;
}) => ({
  kind: 'kubelet' as const,
  serial: '1',
  notBefore: '2026-01-01T00:00:00Z',
  notAfter: '2027-11-01T00:00:00Z',
  ...overrides,
});

const reissueOrder = (generation: number, scope: Pick<ReissueOrder, 'kind' | 'node'> = {}): ReissueOrder => ({
  generation,
  by: 'alice',
  at,
  id: `${generation}`,
  ...scope,
});

test.each([
  ['a year left, with renewal 30 days before expiry', [{}], undefined],
  ['29 days left', [{ notAfter: '2026-11-30T00:00:00Z' }], 'its kubelet certificate expires at 2026-11-30T00:00:00Z'],
  [
    'expired already',
    [{ notAfter: '2026-10-01T00:00:00Z' }],
    'its kubelet certificate has expired at 2026-10-01T00:00:00Z',
  ],
  [
    'two certificates are due, and the first to expire is named',
    [{ notAfter: '2026-11-20T00:00:00Z' }, { notAfter: '2026-11-10T00:00:00Z' }],
    'its kubelet certificate expires at 2026-11-10T00:00:00Z',
  ],
  [
    'not yet valid',
    [{ notBefore: '2026-11-02T00:00:00Z' }],
    'its kubelet certificate is not valid before 2026-11-02T00:00:00Z',
  ],
  [
    'the declared lifetime was shortened after the certificate was issued',
    [{ notAfter: '2036-01-01T00:00:00Z' }],
    // "Its lifetime" is the lifetime that the declaration now sets for certificates.
    'its kubelet certificate ends at 2036-01-01T00:00:00Z, which is later than its lifetime allows now',
  ],
  ['no certificates', [], undefined],
])('the reason to renew, if any: %s', (_name, certificates, reason) => {
  const renewal = {
    certificates: certificates.map(certificate),
    node: 'cp-1',
    at,
    renewBeforeHours: 30 * 24,
    lifetimeHours: 8784,
  };
  expect(whyRenew(renewal)).toBe(reason);
});

test.each([
  ['no reissue was requested', [], 1],
  ['a reissue of all certificates was requested', [reissueOrder(2)], 2],
  [
    'a reissue of all certificates was requested, and then a reissue of this kind',
    [reissueOrder(2), reissueOrder(3, { kind: 'kubelet' })],
    3,
  ],
  ['a reissue of another kind was requested', [reissueOrder(2, { kind: 'kube-proxy' })], 1],
  ['a reissue on another node was requested', [reissueOrder(2, { node: 'cp-2' })], 1],
  ['a reissue of this kind on this node was requested', [reissueOrder(5, { kind: 'kubelet', node: 'cp-1' })], 5],
])('the wanted generation of cp-1’s kubelet certificate when %s', (_name, orders, generation) => {
  expect(wantedGeneration(orders, { kind: 'kubelet', node: 'cp-1' })).toBe(generation);
});

test('after a reissue is requested, only certificates of an older generation are due for renewal', () => {
  const common = { node: 'cp-1', at, renewBeforeHours: 1, lifetimeHours: 8784, rotations: [reissueOrder(2)] };
  expect(whyRenew({ ...common, certificates: [certificate({})] })).toBe(
    'alice asked for generation 2 of its kubelet certificate',
  );
  expect(whyRenew({ ...common, certificates: [certificate({ generation: 2 })] })).toBeUndefined();
});

import { describe, expect, test } from 'vitest';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import { pendingText, expandFingerprint } from './answers.ts';

const upgrade: PendingApproval = {
  kind: 'upgrade',
  target: 'kubernetes',
  from: 'v1.33.4',
  to: 'v1.34.1',
  revision: 7,
  fingerprint: '3f9c2a71d04be85c6a10',
  risk: 'version-upgrade',
  because: 'kubernetes goes from v1.33.4 to v1.34.1',
  nodes: ['cp-1', 'cp-2'],
  requestedBy: 'alice@bastion',
  expiresAt: '2026-01-02T00:00:00.000Z',
};
const other = { ...upgrade, fingerprint: '3f9c2a71ffffffffffff' };

describe('finding a pending approval by the fingerprint that an operator types', () => {
  test.each([
    ['the whole fingerprint', upgrade.fingerprint, [upgrade, other]],
    ['a unique prefix of the fingerprint', '3f9c2a71d', [upgrade, other]],
    ['a prefix in capitals', '3F9C2A71', [upgrade]],
  ])('%s', (_case, given, pending) => {
    expect(expandFingerprint(given, pending)).toBe(upgrade.fingerprint);
  });

  test.each([
    ['a prefix that several fingerprints share', '3f9c2a71', [upgrade, other], 'match only one pending approval'],
    ['too few digits', '3f9c', [upgrade], 'match only one pending approval'],
    ['an unknown fingerprint', '00000000000000000000', [upgrade], 'matches no pending approval'],
    ['no approval is pending', upgrade.fingerprint, [], 'matches no pending approval'],
  ])('refused: %s', (_case, given, pending, because) => {
    expect(() => expandFingerprint(given, pending)).toThrow(because);
  });
});

test('a pending approval is shown with its requester, its expiry, and the commands to approve or reject it', () => {
  expect(pendingText(upgrade, 'prod')).toBe(
    [
      'upgrade: kubernetes, v1.33.4 → v1.34.1 (version-upgrade; affects cp-1, cp-2): kubernetes goes from v1.33.4 to v1.34.1',
      '    asked  by alice@bastion, valid until 2026-01-02T00:00:00.000Z',
      '    yes    cke-client approve 3f9c2a71d04be85c6a10 --cluster prod',
      '    no     cke-client reject 3f9c2a71d04be85c6a10 --reason "…" --cluster prod',
    ].join('\n'),
  );
});

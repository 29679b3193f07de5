import { expect, test } from 'vitest';
import { certificateExpiryCheck } from './doctor.ts';

const now = Date.parse('2026-01-01T00:00:00Z');
const inDays = (days: number) => new Date(now + days * 86_400_000);
const vault = { owner: 'Vault at vault:8200', notAfter: inDays(400) };

test.each([
  [31, undefined],
  [29, 'the certificate of etcd ends on 2026-01-30'],
  [-1, 'the certificate of etcd ended on 2025-12-31'],
])(
  'the check warns about a certificate of the manager only if it expires soon or has expired: %i days left',
  (days, because) => {
    const result = certificateExpiryCheck([vault, { owner: 'etcd', notAfter: inDays(days) }], now);
    const fix = expect.stringContaining('docs/manager/manager-care.md') as string;
    expect(result).toMatchObject({ state: 'ok', ...(because !== undefined && { warning: { because, fix } }) });
    expect('warning' in result).toBe(because !== undefined);
  },
);

test('the certificate check is skipped when no server responds', () => {
  expect(certificateExpiryCheck([], now)).toMatchObject({ state: 'skipped' });
});

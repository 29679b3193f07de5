import { expect, test } from 'vitest';
import { vaultKmsEncryption, declare } from '../reconcile/testing/fleet.ts';
import { CkeError } from '../errors.ts';
import { requireRotatable } from './rotatable.ts';
import { rotatables, type Rotatable } from './trust.ts';

/** Returns the error for a request to rotate `target`, or undefined if the rotation is allowed. */
function refusal(target: Rotatable, encryption: string): CkeError['complaint'] | undefined {
  try {
    requireRotatable(declare({ encryption }), target);
    return undefined;
  } catch (error) {
    if (error instanceof CkeError) return error.complaint;
    throw error;
  }
}

test.each(rotatables)('with the provider kms, %s may be rotated', (target) => {
  expect(refusal(target, vaultKmsEncryption)).toBeUndefined();
});

test.each(['', '{provider: secretbox}', '{provider: none}'])(
  'with secrets_encryption %j, everything except the KMS plugin’s CA may be rotated',
  (encryption) => {
    expect(rotatables.filter((target) => refusal(target, encryption) !== undefined)).toEqual(['vault-kms']);
  },
);

test('the refusal says which CA, why, and what to do', () => {
  expect(refusal('vault-kms', '{provider: secretbox}')).toMatchObject({
    code: 'RotationRefused',
    message: expect.stringMatching(/^cannot rotate the CA vault-kms of test: .*provider kms/),
    got: 'secrets_encryption.provider secretbox',
    want: expect.stringContaining('another CA: server, etcd-peer'),
    fix: expect.stringContaining('cke-client apply'),
  });
});

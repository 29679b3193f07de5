import { expect, test } from 'vitest';
import { vaultKmsEncryption, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import type { Stored } from '../store/value.ts';
import { rotateTransitKeyAgain } from './rewrite-secrets.ts';
import { ensureNextCipher } from './key-change.ts';

/** A fake Vault whose transit key has `latest` versions. It records the requests to create a key or a version. */
function vaultWith(latest: number) {
  const requests: string[] = [];
  return {
    requests,
    transitKey: async () => ({ latest, oldest: 1 }),
    ensureTransitVersionAfter: async ({ than }: { than: number }) => {
      requests.push(`a version after ${than}`);
      return Math.max(latest, than + 1);
    },
    ensureEncryptionKey: async ({ key }: { key: string }) => void requests.push(key),
  };
}

const secretbox = '{provider: secretbox}';

test.each<
  [
    title: string,
    encryption: string,
    currentCiphers: EncryptionRecord['settled'],
    latestTransitVersion: number,
    expectedCipher: string,
    expectedRequests: string[],
  ]
>([
  ['from secretbox to KMS', vaultKmsEncryption, ['secretbox key-3'], 1, 'kms v1', []],
  [
    'from secretbox to KMS, with a transit key that was rotated before',
    vaultKmsEncryption,
    ['secretbox key-3'],
    4,
    'kms v4',
    [],
  ],
  ['a KMS key rotation', vaultKmsEncryption, ['kms v1'], 1, 'kms v2', ['a version after 1']],
  [
    'a KMS key rotation when the new version exists already',
    vaultKmsEncryption,
    ['kms v1'],
    2,
    'kms v2',
    ['a version after 1'],
  ],
  ['no provider is declared, so the current provider stays', '', ['kms v1'], 1, 'kms v2', ['a version after 1']],
  ['from KMS back to secretbox', secretbox, ['kms v2'], 2, 'secretbox key-4', ['key-4']],
  ['from KMS to no encryption', '{provider: none}', ['kms v2'], 2, 'identity', []],
])('the next cipher for Secrets: %s', async (_, encryption, settled, latest, to, expectedRequests) => {
  const vault = vaultWith(latest);
  const next = await ensureNextCipher({
    declaration: declare({ encryption }),
    record: { generation: 3, settled },
    vault,
  });
  expect(next).toEqual({ to, generation: to.startsWith('secretbox') ? 4 : 3 });
  expect(vault.requests).toEqual(expectedRequests);
});

test('rotating the transit key again during a key change restarts the change with the next key version', async () => {
  const change = { stage: 'rewriting', to: 'kms v2', by: 'ann', since: '2026-01-01T00:00:00Z' } as const;
  let stored: Stored<EncryptionRecord> = {
    value: { generation: 1, settled: ['kms v1'], change: { ...change, progress: { done: 3, of: 9 } } },
    version: '7',
  };
  const encryption = {
    get: async () => stored,
    put: async (_cluster: string, value: EncryptionRecord, { version }: { version: string }) => {
      expect(version).toBe('7');
      stored = { value, version: '8' };
      return stored;
    },
  };
  await rotateTransitKeyAgain({ store: { encryption }, vault: vaultWith(2) }, 'test');
  expect(stored.value).toEqual({
    generation: 1,
    settled: ['kms v1'],
    change: { ...change, to: 'kms v3', stage: 'leading' },
  });
});

import { expect, test } from 'vitest';
import { isWrittenWith, providerOf, type Cipher } from './cipher.ts';
import {
  encryptionAfterStage,
  apiServerCiphers,
  oldestKeyVersionToKeep,
  requiredKeyVersion,
  writingCipher,
  type EncryptionRecord,
} from './key-change.ts';

const startedChange = (from: Cipher[], to: Cipher): EncryptionRecord => ({
  generation: 2,
  settled: from,
  change: { stage: 'adding', to, by: 'ann', since: '2026-01-01T00:00:00Z' },
});

/** The record at each stage of a key change, including the records before and after the change. */
function recordsByStage(from: Cipher[], to: Cipher): EncryptionRecord[] {
  const first = startedChange(from, to);
  const { change: _none, ...before } = first;
  const stages = [before, first];
  for (let last = first; last.change !== undefined; stages.push(last)) last = encryptionAfterStage(last);
  return stages;
}

test.each<[question: string, from: Cipher[], to: Cipher, expected: string[]]>([
  [
    'another key',
    ['secretbox key-1'],
    'secretbox key-2',
    [
      'secretbox key-1, identity',
      'secretbox key-1, secretbox key-2, identity',
      'secretbox key-2, secretbox key-1, identity',
      'secretbox key-2, secretbox key-1, identity',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
    ],
  ],
  [
    'another provider, in a cluster from Cybozu CKE that still has an old key',
    ['aescbc 2021-01-01T00:00:00Z', 'aescbc 2020-01-01T00:00:00Z'],
    'secretbox key-2',
    [
      'aescbc 2021-01-01T00:00:00Z, aescbc 2020-01-01T00:00:00Z, identity',
      'aescbc 2021-01-01T00:00:00Z, aescbc 2020-01-01T00:00:00Z, secretbox key-2, identity',
      'secretbox key-2, aescbc 2021-01-01T00:00:00Z, aescbc 2020-01-01T00:00:00Z, identity',
      'secretbox key-2, aescbc 2021-01-01T00:00:00Z, aescbc 2020-01-01T00:00:00Z, identity',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
    ],
  ],
  [
    'encryption is switched on (API servers write with identity at first, then with the new key)',
    ['identity'],
    'secretbox key-2',
    [
      'identity',
      'identity, secretbox key-2',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
    ],
  ],
  [
    'a switch to kms (API servers read with the KMS plugin before they write with it)',
    ['secretbox key-1'],
    'kms v1',
    [
      'secretbox key-1, identity',
      'secretbox key-1, kms vault, identity',
      'kms vault, secretbox key-1, identity',
      'kms vault, secretbox key-1, identity',
      'kms vault, identity',
      'kms vault, identity',
    ],
  ],
  [
    'another version of the transit key (nothing changes for API servers)',
    ['kms v1'],
    'kms v2',
    Array.from({ length: 6 }, () => 'kms vault, identity'),
  ],
  [
    'a switch from kms to secretbox',
    ['kms v2'],
    'secretbox key-2',
    [
      'kms vault, identity',
      'kms vault, secretbox key-2, identity',
      'secretbox key-2, kms vault, identity',
      'secretbox key-2, kms vault, identity',
      'secretbox key-2, identity',
      'secretbox key-2, identity',
    ],
  ],
  [
    'encryption is switched off',
    ['secretbox key-1'],
    'identity',
    [
      'secretbox key-1, identity',
      'secretbox key-1, identity',
      'identity, secretbox key-1',
      'identity, secretbox key-1',
      'identity',
      'identity',
    ],
  ],
])('%s: which ciphers do API servers write and read with at each stage?', (_, from, to, expected) => {
  expect(recordsByStage(from, to).map((record) => apiServerCiphers(record).join(', '))).toEqual(expected);
});

test.each<[Cipher[], Cipher]>([
  [['secretbox key-1'], 'secretbox key-2'],
  [['aescbc a', 'aescbc b'], 'secretbox key-2'],
  [['identity'], 'aescbc key-2'],
  [['secretbox key-1'], 'identity'],
])('%s → %s: API servers at neighbouring stages can read each other’s writes (C-05)', (from, to) => {
  const stages = recordsByStage(from, to);
  stages.slice(1).forEach((next, index) => {
    const before = stages[index];
    if (before === undefined) throw new Error('a stage is missing');
    expect(apiServerCiphers(before)).toContain(writingCipher(next));
    expect(apiServerCiphers(next)).toContain(next.change?.stage === 'dropping' ? to : writingCipher(before));
  });
});

type VersionByStage = (number | undefined)[];

const none = undefined;
const noneAtAnyStage = Array.from({ length: 6 }, () => none);

test.each<[change: string, from: Cipher[], to: Cipher, required: VersionByStage, oldestKept: VersionByStage]>([
  [
    'a new transit key version',
    ['kms v1'],
    'kms v2',
    [none, none, 2, 2, none, none],
    [none, none, none, none, 2, none],
  ],
  ['a switch to kms', ['secretbox key-1'], 'kms v3', [none, none, 3, 3, none, none], noneAtAnyStage],
  ['a switch from kms to secretbox', ['kms v1'], 'secretbox key-2', noneAtAnyStage, noneAtAnyStage],
])(
  '%s: at each stage, which transit key version must API servers know, and which is the oldest version kept?',
  (_, from, to, requiredVersions, oldestKeptVersions) => {
    const stages = recordsByStage(from, to);
    expect(stages.map(requiredKeyVersion)).toEqual(requiredVersions);
    expect(stages.map(oldestKeyVersionToKeep)).toEqual(oldestKeptVersions);
  },
);

test('after a key change, the record holds only the new key and the new generation number', () => {
  const [last] = recordsByStage(['secretbox key-1'], 'secretbox key-2').toReversed();
  expect(last).toEqual({ generation: 2, settled: ['secretbox key-2'] });
});

test('the progress count of one stage is not carried into the next stage', () => {
  const record = startedChange(['secretbox key-1'], 'secretbox key-2');
  const counted = {
    ...record,
    change: { ...record.change!, stage: 'rewriting' as const, progress: { done: 1, of: 2 } },
  };
  expect(encryptionAfterStage(counted).change).not.toHaveProperty('progress');
});

test.each<[Cipher, string, boolean]>([
  ['secretbox key-1', 'k8s:enc:secretbox:v1:key-1:\u00f1', true],
  ['secretbox key-1', 'k8s:enc:secretbox:v1:key-10:\u00f1', false],
  ['secretbox key-1', 'k8s:enc:aescbc:v1:key-1:\u00f1', false],
  ['aescbc 2020-01-01T00:00:00Z', 'k8s:enc:aescbc:v1:2020-01-01T00:00:00Z:x', true],
  ['secretbox key-1', 'k8s\u0000\n\f\n\u0002v1', false],
  ['identity', 'k8s\u0000\n\f\n\u0002v1', true],
  ['identity', 'k8s:enc:secretbox:v1:key-1:\u00f1', false],
])('did the cipher %s write the value %j? %s', (cipher, start, expected) => {
  expect(isWrittenWith(cipher, Buffer.from(start, 'latin1'))).toBe(expected);
});

test('each cipher maps to the provider name used in the declaration', () => {
  expect((['identity', 'aescbc x', 'secretbox y'] as const).map(providerOf)).toEqual(['none', 'aescbc', 'secretbox']);
});

import { expect, test } from 'vitest';
import { hasStaleWrappedKey, isWrittenWith } from './cipher.ts';
import { kmsVersionsOf, type KmsVersions } from './kms-value.ts';
import { readFields } from './protobuf.ts';

const ascii = (text: string): number[] => Array.from(text, (character) => character.charCodeAt(0));

/** Encodes a length-delimited protobuf field. The length takes one or two bytes. */
function field(number: number, bytes: number[]): number[] {
  const length = bytes.length < 0x80 ? [bytes.length] : [(bytes.length & 0x7f) | 0x80, bytes.length >> 7];
  return [(number << 3) | 2, ...length, ...bytes];
}

/** A value as an API server writes it: the ciphertext, the key's id, the wrapped key, an annotation, and the kind of key. */
function encodeValue({ id, wrapped, plugin = 'vault', ciphertextLength = 300 }: ValueFields): Uint8Array {
  const annotation = field(4, [...field(1, ascii('a')), ...field(2, [1])]);
  return Uint8Array.from([
    ...ascii(`k8s:enc:kms:v2:${plugin}:`),
    ...field(
      1,
      Array.from({ length: ciphertextLength }, (_, index) => index % 256),
    ),
    ...field(2, ascii(id)),
    ...field(3, ascii(wrapped)),
    ...annotation,
    5 << 3,
    1,
  ]);
}

interface ValueFields {
  id: string;
  wrapped: string;
  plugin?: string;
  ciphertextLength?: number;
}

test.each<[what: string, stored: ValueFields, expected: KmsVersions | undefined]>([
  ['written with the first key version', { id: '1', wrapped: 'vault:v1:hfTasX79' }, { named: 1, wrappedBy: 1 }],
  ['written with a two-digit key version', { id: '12', wrapped: 'vault:v12:hfTasX79' }, { named: 12, wrappedBy: 12 }],
  ['of a large Secret', { id: '3', wrapped: 'vault:v3:x', ciphertextLength: 16_000 }, { named: 3, wrappedBy: 3 }],
  [
    'whose wrapping key version is older than its key id',
    { id: '3', wrapped: 'vault:v2:x' },
    { named: 3, wrappedBy: 2 },
  ],
  [
    'whose wrapping key version is newer than its key id',
    { id: '2', wrapped: 'vault:v3:x' },
    { named: 2, wrappedBy: 3 },
  ],
  ['of another plugin', { id: '1', wrapped: 'vault:v1:x', plugin: 'other' }, undefined],
  ['whose id is not a version number', { id: 'one', wrapped: 'vault:v1:x' }, undefined],
  ['that was not wrapped by Vault', { id: '1', wrapped: 'aws:x' }, undefined],
])('which key versions are read from a value %s?', (_, stored, expected) => {
  expect(kmsVersionsOf(encodeValue(stored), 'vault')).toEqual(expected);
});

test('a value is attributed only to the key version that wrote it', () => {
  const stored = encodeValue({ id: '2', wrapped: 'vault:v2:x' });
  expect(isWrittenWith('kms v2', stored)).toBe(true);
  expect(isWrittenWith('kms v1', stored)).toBe(false);
  expect(isWrittenWith('secretbox v2', stored)).toBe(false);
  expect(isWrittenWith('identity', stored)).toBe(false);
});

test('a value with key id 3 that was wrapped by key version 2 matches neither version, and has a stale wrapped key', () => {
  const mismatched = encodeValue({ id: '3', wrapped: 'vault:v2:x' });
  expect([isWrittenWith('kms v2', mismatched), isWrittenWith('kms v3', mismatched)]).toEqual([false, false]);
  expect([
    hasStaleWrappedKey('kms v3', mismatched),
    hasStaleWrappedKey('kms v2', mismatched),
    hasStaleWrappedKey('identity', mismatched),
  ]).toEqual([true, false, false]);
  expect(hasStaleWrappedKey('kms v2', encodeValue({ id: '2', wrapped: 'vault:v2:x' }))).toBe(false);
});

test('a truncated value never yields wrong key versions, wherever it is cut off', () => {
  const complete = encodeValue({ id: '2', wrapped: 'vault:v2:x' });
  const versionsByLength = Array.from({ length: complete.length }, (_, length) =>
    kmsVersionsOf(complete.subarray(0, length), 'vault'),
  );
  expect(versionsByLength.filter((one) => one !== undefined && (one.named !== 2 || one.wrappedBy !== 2))).toEqual([]);
  expect(versionsByLength[100]).toBeUndefined();
});

test.each<[string, number[], unknown]>([
  ['empty input', [], []],
  ['a ten-byte varint', [0x08, ...Array.from({ length: 9 }, () => 0xff), 0x01], [{ number: 1, value: 2n ** 64n - 1n }]],
  ['an eleven-byte varint', [0x08, ...Array.from({ length: 10 }, () => 0xff), 0x01], undefined],
  [
    'numbers of fixed length',
    [0x09, ...Array.from({ length: 8 }, () => 1), 0x15, 1, 2, 3, 4],
    [
      { number: 1, value: Uint8Array.from({ length: 8 }, () => 1) },
      { number: 2, value: Uint8Array.from([1, 2, 3, 4]) },
    ],
  ],
  ['a length beyond the end', [0x0a, 5, 1], undefined],
  ['a group', [0x0b], undefined],
  ['a field without a number', [0x02, 0], undefined],
])('protobuf: %s', (_, bytes, expected) => {
  expect(readFields(Uint8Array.from(bytes))).toEqual(expected);
});

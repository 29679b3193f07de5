import { kmsPluginName, kmsServerCipher } from '../../../cluster/encryption/cipher.ts';
import type { StoredValue } from './rotation-state.ts';

const ascii = (text: string): number[] => Array.from(text, (character) => character.charCodeAt(0));

/** Encodes a string field of a protobuf message. The text must be shorter than 128 bytes. */
const protobufField = (number: number, text: string): number[] => [(number << 3) | 2, text.length, ...ascii(text)];

/** The bytes of the value in etcd, reduced to the part that this program reads: the prefix that names the provider and the key. */
export function bytesOf(value: StoredValue): Uint8Array {
  switch (value.provider) {
    case 'identity':
      return Uint8Array.from(ascii('k8s\0v1 Secret'));
    case 'kms':
      return Uint8Array.from([
        ...ascii(`k8s:enc:kms:v2:${kmsPluginName}:`),
        ...protobufField(2, String(value.reportedVersion)),
        ...protobufField(3, `vault:v${value.wrappedBy}:x`),
      ]);
    default:
      return Uint8Array.from(ascii(`k8s:enc:${value.provider}:v1:${value.key}:x`));
  }
}

/** The cipher that an API server needs in order to read the value. */
export function cipherNeededFor(value: StoredValue): string {
  if (value.provider === 'identity') return 'identity';
  return value.provider === 'kms' ? kmsServerCipher : `${value.provider} ${value.key}`;
}

export function storedValueText(value: StoredValue): string {
  if (value.provider !== 'kms') return cipherNeededFor(value);
  return `kms v${value.reportedVersion}, wrapped by v${value.wrappedBy}`;
}

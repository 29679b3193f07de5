import { readFields, type Field } from './protobuf.ts';

/** The two versions of Vault's transit key that an encrypted value in etcd refers to. */
export interface KmsVersions {
  /** The version in the value's key id. The plugin sets it to the transit key's newest version, read just after wrapping the data key. */
  named: number;
  /** The version that wrapped the data key, read from the wrapped key itself. */
  wrappedBy: number;
}

/**
 * Reads the key versions of a value in etcd. Returns undefined if the vault-kms plugin did not write the value, or if the value can't be
 * parsed. A KMS v2 value consists of a prefix and a protobuf message, EncryptedObject. The message holds the encrypted data, the key id
 * and the wrapped data key, in this order.
 */
export function kmsVersionsOf(value: Uint8Array, plugin: string): KmsVersions | undefined {
  const prefix = `k8s:enc:kms:v2:${plugin}:`;
  if (!hasAsciiPrefix(value, prefix)) return undefined;
  const object = readEncryptedObject(value.subarray(prefix.length));
  const named = /^(\d+)$/.exec(object?.keyId ?? '')?.[1];
  const wrappedBy = /^vault:v(\d+):/.exec(object?.wrappedKey ?? '')?.[1];
  if (named === undefined || wrappedBy === undefined) return undefined;
  return { named: Number(named), wrappedBy: Number(wrappedBy) };
}

/** Whether the bytes begin with this ASCII text. */
export function hasAsciiPrefix(bytes: Uint8Array, text: string): boolean {
  return asciiOf(bytes.subarray(0, text.length)) === text;
}

interface EncryptedObject {
  keyId: string;
  /** The data key (or its seed), wrapped by Vault. */
  wrappedKey: string;
}

/** Field numbers of the protobuf message EncryptedObject in k8s.io/kms. */
const [keyIdField, wrappedKeyField] = [2, 3];

function readEncryptedObject(bytes: Uint8Array): EncryptedObject | undefined {
  const fields = readFields(bytes);
  const keyId = textOf(fields, keyIdField);
  const wrappedKey = textOf(fields, wrappedKeyField);
  return keyId === undefined || wrappedKey === undefined ? undefined : { keyId, wrappedKey };
}

function textOf(fields: Field[] | undefined, number: number): string | undefined {
  const found = fields?.findLast((field) => field.number === number)?.value;
  return found instanceof Uint8Array ? asciiOf(found) : undefined;
}

const asciiOf = (bytes: Uint8Array): string => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');

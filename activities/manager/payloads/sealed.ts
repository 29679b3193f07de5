import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { Payload } from '@temporalio/common';

/** An encryption key for Temporal payloads. Each encrypted payload carries the key's id in its metadata. */
export interface PayloadKey {
  id: string;
  /** 32 bytes. */
  secret: Buffer;
}

const cipher = 'aes-256-gcm';
const encoding = 'binary/encrypted';
const [nonceLength, tagLength] = [12, 16];

const toBytes = (value: string): Uint8Array => Buffer.from(value);

/**
 * Encrypts a whole payload, including its metadata, with AES-256-GCM and a random nonce. The result consists of nonce, tag and ciphertext.
 * The key's id is included as authenticated data. The workflow id is not included, because the codec server does not know it.
 */
export function seal(payload: Payload, { id, secret }: PayloadKey): Payload {
  const nonce = randomBytes(nonceLength);
  const encrypt = createCipheriv(cipher, secret, nonce).setAAD(Buffer.from(id));
  const sealed = Buffer.concat([encrypt.update(serialisePayload(payload)), encrypt.final()]);
  return {
    metadata: {
      encoding: toBytes(encoding),
      'encryption-cipher': toBytes('AES-256-GCM'),
      'encryption-key-id': toBytes(id),
    },
    data: Buffer.concat([nonce, encrypt.getAuthTag(), sealed]),
  };
}

/** The id of the key that encrypted a payload; undefined for an unencrypted payload. */
export function keyIdOf({ metadata }: Payload): string | undefined {
  if (metadata?.['encoding'] === undefined || asText(metadata['encoding']) !== encoding) return undefined;
  return asText(metadata['encryption-key-id'] ?? toBytes(''));
}

/** Decrypts a payload. Throws if the payload was modified, or encrypted with another key. */
export function unseal({ data }: Payload, { id, secret }: PayloadKey): Payload {
  const bytes = Buffer.from(data ?? []);
  const decrypt = createDecipheriv(cipher, secret, bytes.subarray(0, nonceLength), { authTagLength: tagLength })
    .setAAD(Buffer.from(id))
    .setAuthTag(bytes.subarray(nonceLength, nonceLength + tagLength));
  return deserialisePayload(Buffer.concat([decrypt.update(bytes.subarray(nonceLength + tagLength)), decrypt.final()]));
}

/** Serialises a payload: first the length of the metadata (4 bytes), then the metadata as JSON with base64 values, then the data. */
function serialisePayload({ metadata, data }: Payload): Buffer {
  const entries = Object.entries(metadata ?? {}).map(([name, value]) => [name, Buffer.from(value).toString('base64')]);
  const head = Buffer.from(JSON.stringify(Object.fromEntries(entries)));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(head.length);
  // Missing data is stored as empty data, which is also how the workflow sandbox represents it.
  return Buffer.concat([length, head, Buffer.from(data ?? [])]);
}

function deserialisePayload(bytes: Buffer): Payload {
  const end = 4 + bytes.readUInt32BE(0);
  const head: unknown = JSON.parse(bytes.subarray(4, end).toString());
  const entries = Object.entries(head ?? {}).map(([name, value]) => [name, Buffer.from(String(value), 'base64')]);
  return { metadata: Object.fromEntries(entries), data: bytes.subarray(end) };
}

function asText(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

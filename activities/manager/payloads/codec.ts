import { promisify } from 'node:util';
import { constants, gunzip, gzip } from 'node:zlib';
import type { Payload, PayloadCodec } from '@temporalio/common';
import type { PayloadKeyring } from './keyring.ts';
import { keyIdOf, seal, unseal } from './sealed.ts';

/**
 * Creates a codec that encrypts all Temporal payloads with the current key. A payload is decrypted with the key whose id is in its
 * metadata. Unencrypted payloads of older histories stay readable. If a key can't be read, the codec throws CkeError NotInitialised or one
 * of the Vault errors.
 */
export function createPayloadCodec(keyring: Pick<PayloadKeyring, 'current' | 'named'>): PayloadCodec {
  return {
    async encode(payloads) {
      if (payloads.length === 0) return [];
      const key = await keyring.current();
      return Promise.all(
        payloads.map(async (payload) =>
          keyIdOf(payload) === undefined ? seal(await compressed(payload), key) : payload,
        ),
      );
    },
    decode: (payloads) => Promise.all(payloads.map((payload) => decoded(keyring, payload))),
  };
}

async function decoded(keyring: Pick<PayloadKeyring, 'named'>, payload: Payload): Promise<Payload> {
  const id = keyIdOf(payload);
  return id === undefined ? payload : decompressed(unseal(payload, await keyring.named(id)));
}

/**
 * Size in bytes above which a payload is compressed. Temporal rejects payloads over 2 MB, and the result of `status` exceeds that limit
 * for 5,000 nodes.
 */
const thresholdBytes = 512_000;

const compressionKey = 'compressed-by';

/** Compresses a large payload. Small payloads are left unchanged, so that workers and clients of older releases can still read them. */
export async function compressed(payload: Payload): Promise<Payload> {
  const { metadata, data } = payload;
  if (!data || data.length <= thresholdBytes) return payload;
  const packed = await promisify(gzip)(data, { level: constants.Z_BEST_SPEED });
  return { metadata: { ...metadata, [compressionKey]: Buffer.from('gzip') }, data: packed };
}

/** Reverses `compressed`. An uncompressed payload is returned unchanged. */
export async function decompressed(payload: Payload): Promise<Payload> {
  const { [compressionKey]: compressedBy, ...metadata } = payload.metadata ?? {};
  if (compressedBy === undefined || !payload.data) return payload;
  return { metadata, data: await promisify(gunzip)(payload.data) };
}

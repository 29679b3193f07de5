import type { Payload, PayloadCodec } from '@temporalio/common';
import { compressed, decompressed } from './compressed.ts';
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

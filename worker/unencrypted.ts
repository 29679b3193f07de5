import type { Payload, PayloadCodec } from '@temporalio/common';
import { keyIdOf } from '../activities/manager/payloads/sealed.ts';
import { unencryptedMark } from '../workflows/manager/payload-converter.ts';

/** Wraps a payload codec so that decoding marks unencrypted payloads. `workflows/manager/interceptors.ts` refuses inputs that have this mark. */
export function markUnencrypted(codec: PayloadCodec): PayloadCodec {
  return {
    encode: (payloads) => codec.encode(payloads),
    async decode(payloads) {
      const decoded = await codec.decode(payloads);
      return decoded.map((payload, index) => (isEncrypted(payloads[index]) ? payload : marked(payload)));
    },
  };
}

const isEncrypted = (payload: Payload | undefined): boolean => payload !== undefined && keyIdOf(payload) !== undefined;

const marked = (payload: Payload): Payload => ({
  ...payload,
  metadata: { ...payload.metadata, [unencryptedMark]: Buffer.from('yes') },
});

import { defaultPayloadConverter, type PayloadConverter } from '@temporalio/common';

/** The metadata key that the Temporal worker sets on a payload that arrived unencrypted (`worker/unencrypted.ts`). */
export const unencryptedMark = 'cke-unencrypted';

const unencrypted = new WeakSet<object>();

/**
 * Wraps the default converter, and remembers which values arrived unencrypted. Only workflows use it: see `worker/bundle.ts`.
 */
export const payloadConverter: PayloadConverter = {
  toPayload: (value, context, hint) => defaultPayloadConverter.toPayload(value, context, hint),
  fromPayload<T>(...[payload, context, hint]: Parameters<PayloadConverter['fromPayload']>): T {
    const value = defaultPayloadConverter.fromPayload<T>(payload, context, hint as never);
    if (typeof value === 'object' && value !== null && payload.metadata?.[unencryptedMark]) unencrypted.add(value);
    return value;
  },
};

/**
 * Whether the input was encrypted with the manager's key. Returns false for a value that is not an object, since every valid workflow
 * input is an object. If the Temporal worker has no payload codec, no payload is marked, and every object counts as encrypted.
 */
export function isFromManager(input: unknown): boolean {
  return typeof input === 'object' && input !== null && !unencrypted.has(input);
}

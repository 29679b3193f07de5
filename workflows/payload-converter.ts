import { defaultPayloadConverter, type PayloadConverter } from '@temporalio/common';

/** Metadata with which the worker marks an unencrypted payload (`worker/unencrypted.ts`). */
export const unencryptedMark = 'cke-unencrypted';

const unencrypted = new WeakSet<object>();

/** The default converter, which also remembers which values arrived unencrypted. Only the workflow bundle loads it, by its path. */
export const payloadConverter: PayloadConverter = {
  toPayload: (value, context, hint) => defaultPayloadConverter.toPayload(value, context, hint),
  fromPayload<T>(...[payload, context, hint]: Parameters<PayloadConverter['fromPayload']>): T {
    const value = defaultPayloadConverter.fromPayload<T>(payload, context, hint as never);
    if (typeof value === 'object' && value !== null && payload.metadata?.[unencryptedMark]) unencrypted.add(value);
    return value;
  },
};

/**
 * Whether a value was encrypted by somebody with the key. All inputs of workflows are objects, so other values are refused. A worker
 * without a key marks no payload as unencrypted.
 */
export function isFromManager(input: unknown): boolean {
  return typeof input === 'object' && input !== null && !unencrypted.has(input);
}

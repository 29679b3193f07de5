import { defaultPayloadConverter } from '@temporalio/common';
import { expect, test } from 'vitest';
import { compressed, decompressed } from './codec.ts';

const payloadOf = (value: unknown) => defaultPayloadConverter.toPayload(value) ?? {};

test('a large payload is compressed, and decompresses to the original', async () => {
  const nodes = Array.from({ length: 20_000 }, (_, index) => ({ node: `worker-${index}`, because: 'it is missing' }));
  const payload = payloadOf(nodes);
  const small = await compressed(payload);
  expect(small.data?.length).toBeLessThan((payload.data?.length ?? 0) / 5);
  const back = await decompressed(small);
  expect(defaultPayloadConverter.fromPayload(back)).toEqual(nodes);
  expect(Object.keys(back.metadata ?? {})).toEqual(Object.keys(payload.metadata ?? {}));
});

test('a payload of ordinary size is not compressed, so older releases can read it', async () => {
  const payload = payloadOf({ node: 'cp-1' });
  expect(await compressed(payload)).toBe(payload);
  expect(await decompressed(payload)).toBe(payload);
});

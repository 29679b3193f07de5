import { promisify } from 'node:util';
import { constants, gunzip, gzip } from 'node:zlib';
import type { Payload } from '@temporalio/common';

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

export interface SizeLimit {
  /** Maximum size of the stream, in bytes. */
  maxBytes: number;
  /** Creates the error for a stream that exceeds `maxBytes`. */
  tooLong: () => Error;
}

/** Reads a stream to its end, or until it exceeds the limit. @throws the error that `tooLong` returns */
export async function readStreamWithLimit(
  stream: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { maxBytes, tooLong }: SizeLimit,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > maxBytes) throw tooLong();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Splits Docker's log stream into lines. Each frame of the stream has an 8-byte header: the stream number, three zeros, and the length. If
 * a frame is truncated, the part that arrived is used.
 */
export function logLines(bytes: Buffer): string[] {
  const parts: Buffer[] = [];
  let offset = 0;
  while (offset + 8 <= bytes.length) {
    const length = bytes.readUInt32BE(offset + 4);
    parts.push(bytes.subarray(offset + 8, offset + 8 + length));
    offset += 8 + length;
  }
  return Buffer.concat(parts)
    .toString('utf8')
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');
}

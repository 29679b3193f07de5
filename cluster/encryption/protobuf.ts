/** A field of a protobuf message. Its value is a bigint for a varint, and bytes for every other wire type. */
export interface Field {
  number: number;
  value: Uint8Array | bigint;
}

/**
 * The fields of a protobuf message, in their order; undefined when the bytes are not a valid message. Protobuf's deprecated groups are not
 * supported.
 */
export function readFields(bytes: Uint8Array): Field[] | undefined {
  const fields: Field[] = [];
  for (let offset = 0; offset < bytes.length;) {
    const tag = readVarint(bytes, offset);
    if (tag === undefined) return undefined;
    const read = readValue(bytes, { at: tag.next, type: Number(tag.value & 7n) });
    const number = Number(tag.value >> 3n);
    if (read === undefined || number === 0) return undefined;
    fields.push({ number, value: read.value });
    offset = read.next;
  }
  return fields;
}

interface Read<T> {
  value: T;
  /** Index of the first byte after the value. */
  next: number;
}

/** The types of protobuf's wire format. */
const [varint, fixed64, delimited, fixed32] = [0, 1, 2, 5];

function readValue(
  bytes: Uint8Array,
  { at, type }: { at: number; type: number },
): Read<Uint8Array | bigint> | undefined {
  switch (type) {
    case varint:
      return readVarint(bytes, at);
    case fixed64:
      return readBytes(bytes, { at, length: 8 });
    case fixed32:
      return readBytes(bytes, { at, length: 4 });
    case delimited: {
      const length = readVarint(bytes, at);
      return length && readBytes(bytes, { at: length.next, length: Number(length.value) });
    }
    default:
      return undefined;
  }
}

function readBytes(bytes: Uint8Array, { at, length }: { at: number; length: number }): Read<Uint8Array> | undefined {
  const next = at + length;
  return next > bytes.length ? undefined : { value: bytes.subarray(at, next), next };
}

/** A varint stores seven bits per byte, the lowest bits first. A 64-bit number takes at most ten bytes. */
function readVarint(bytes: Uint8Array, offset: number): Read<bigint> | undefined {
  let value = 0n;
  for (let index = 0; index < 10; index += 1) {
    const byte = bytes[offset + index];
    if (byte === undefined) return undefined;
    value |= BigInt(byte & 0x7f) << BigInt(7 * index);
    if (byte < 0x80) return { value, next: offset + index + 1 };
  }
  return undefined;
}

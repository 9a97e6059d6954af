/**
 * Looks at fields of a protobuf message without its schema. A version must be read before the rest,
 * and bytes of another release may not fit today's schema at all.
 */

import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/** As many as a frame can have: each takes two of the numbers that `peer-decoding.ts` allows. */
const FIELDS_MAX = 65_536;

/**
 * Reads as far as the bytes are protobuf. The real decoder judges the rest.
 *
 * @returns the first value of a field: a varint as a number of 32 bits, or the bytes of a field
 *   with a length; undefined if there is neither
 */
export function rawField(message: Uint8Array | number | undefined, field: number): Uint8Array | number | undefined {
  if (!(message instanceof Uint8Array)) return undefined;
  const reader = new BinaryReader(message);
  try {
    for (let read = 0; read < FIELDS_MAX && reader.pos < reader.len; read++) {
      const [number, type] = reader.tag();
      if (number === field && type === WireType.Varint) return reader.uint32();
      if (number === field && type === WireType.LengthDelimited) return reader.bytes();
      // No release uses groups, and skipping one has no bound.
      if (type === WireType.StartGroup) return undefined;
      reader.skip(type, number);
    }
    return undefined;
  } catch {
    return undefined; // Not protobuf from here on.
  }
}

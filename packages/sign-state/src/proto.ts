/**
 * The few protobuf wire types that canonical sign bytes use: varint, fixed 64 and length-delimited
 * fields.
 *
 * This is our own code, because a general decoder is lenient and this one must be strict. A
 * repeated field, a field out of order or with another wire type, and a string that is not UTF-8
 * are errors. The caller finds unknown fields and overlong varints: it encodes the message again
 * and compares the bytes.
 *
 * When writing, proto3 defaults are left out. Only sub-messages are written even if they are empty,
 * because CometBFT writes timestamps and part set headers like this.
 */

import { SignStateError } from './errors.js';
import { decodeUtf8, encodeUtf8 } from './utf8.js';

const WIRE_VARINT = 0;
const WIRE_FIXED64 = 1;
const WIRE_BYTES = 2;
const FIELDS_MAX = 16;
/** Up to this value plain numbers are used, which are much faster. */
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);
/** A varint of so many bytes is below that. */
const SAFE_BYTES = 7;

/** It copies each value only once, at the end. So a value must not change before that. */
export class ProtoWriter {
  /** A number is one byte, and a bigint is eight. */
  readonly #parts: (number | bigint | Uint8Array | ProtoWriter)[] = [];
  #length = 0;

  /** @param value - 0 to 2^64-1 */
  varint(field: number, value: bigint): void {
    if (value === 0n) return;
    this.#add((field << 3) | WIRE_VARINT, 1);
    let rest = value;
    for (; rest > SAFE_MAX; rest >>= 7n) this.#add(Number(rest & 0x7fn) | 0x80, 1);
    this.#addVarint(Number(rest));
  }

  sfixed64(field: number, value: bigint): void {
    if (value === 0n) return;
    this.#add((field << 3) | WIRE_FIXED64, 1);
    this.#add(value, 8);
  }

  bytes(field: number, value: Uint8Array): void {
    if (value.length === 0) return;
    this.#add((field << 3) | WIRE_BYTES, 1);
    this.#addDelimited(value, value.length);
  }

  string(field: number, value: string): void {
    this.bytes(field, encodeUtf8(value));
  }

  /** Adds a message that another writer has written. */
  nested(field: number, message: ProtoWriter): void {
    this.#add((field << 3) | WIRE_BYTES, 1);
    this.#addDelimited(message, message.#length);
  }

  /** The message with its length before it. */
  delimited(): Uint8Array {
    const whole = new ProtoWriter();
    whole.#addDelimited(this, this.#length);
    const bytes = new Uint8Array(whole.#length);
    whole.#copyTo(bytes, 0);
    return bytes;
  }

  /** @returns where the message ends */
  #copyTo(bytes: Uint8Array, start: number): number {
    return this.#parts.reduce<number>((at, part) => {
      if (typeof part === 'number') {
        bytes[at] = part;
        return at + 1;
      }
      if (typeof part === 'bigint') {
        new DataView(bytes.buffer).setBigInt64(at, part, true);
        return at + 8;
      }
      if (part instanceof ProtoWriter) return part.#copyTo(bytes, at);
      bytes.set(part, at);
      return at + part.length;
    }, start);
  }

  #addDelimited(value: Uint8Array | ProtoWriter, length: number): void {
    this.#addVarint(length);
    this.#add(value, length);
  }

  #addVarint(value: number): void {
    let rest = value;
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) this.#add((rest % 0x80) | 0x80, 1);
    this.#add(rest, 1);
  }

  #add(part: number | bigint | Uint8Array | ProtoWriter, length: number): void {
    this.#parts.push(part);
    this.#length += length;
  }
}

interface Field {
  readonly wire: number;
  readonly value: bigint | Uint8Array;
}

/** The fields of one message by number. An absent field reads as its proto3 default. */
export class ProtoFields {
  readonly #values: readonly Field[];
  constructor(values: readonly Field[]) {
    this.#values = values;
  }

  varint(field: number): bigint {
    return this.#integer(field, WIRE_VARINT);
  }

  /** Signed. */
  sfixed64(field: number): bigint {
    return BigInt.asIntN(64, this.#integer(field, WIRE_FIXED64));
  }

  bytes(field: number): Uint8Array {
    return this.#delimited(field) ?? new Uint8Array(0);
  }

  string(field: number): string {
    const text = decodeUtf8(this.bytes(field));
    if (text === undefined) throw malformed(`field ${field}, which is not UTF-8`, 0);
    return text;
  }

  message(field: number): ProtoReader | undefined {
    const bytes = this.#delimited(field);
    return bytes === undefined ? undefined : new ProtoReader(bytes);
  }

  #integer(field: number, wire: number): bigint {
    const found = this.#values[field];
    if (found === undefined) return 0n;
    if (found.wire !== wire || typeof found.value !== 'bigint')
      throw malformed(`field ${field} of wire type ${found.wire}`, 0);
    return found.value;
  }

  #delimited(field: number): Uint8Array | undefined {
    const found = this.#values[field];
    if (found === undefined) return undefined;
    if (!(found.value instanceof Uint8Array)) throw malformed(`field ${field} of wire type ${found.wire}`, 0);
    return found.value;
  }
}

export class ProtoReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Opens a message that has its length before it. The message must fill the input to the end. */
  static delimited(bytes: Uint8Array): ProtoReader {
    const reader = new ProtoReader(bytes);
    const length = reader.#varint();
    if (Number(length) !== bytes.length - reader.#at) {
      throw malformed(`a length of ${length} before ${bytes.length - reader.#at} bytes`, 0);
    }
    return new ProtoReader(bytes.subarray(reader.#at));
  }

  /** Reads to the end. Field numbers must ascend, and be at most 16. */
  fields(): ProtoFields {
    const values: Field[] = [];
    let last = 0;
    while (this.#at < this.#bytes.length) {
      const start = this.#at;
      const key = Number(this.#varint());
      const field = Math.floor(key / 8);
      const wire = key % 8;
      if (field <= last || field > FIELDS_MAX) throw malformed(`field ${field} behind field ${last}`, start);
      last = field;
      values[field] = { wire, value: this.#value(wire, start) };
    }
    return new ProtoFields(values);
  }

  #value(wire: number, start: number): bigint | Uint8Array {
    switch (wire) {
      case WIRE_VARINT:
        return BigInt(this.#varint());
      case WIRE_FIXED64: {
        const eight = this.#take(8, start);
        return new DataView(eight.buffer, eight.byteOffset, 8).getBigUint64(0, true);
      }
      case WIRE_BYTES:
        return this.#take(this.#varint(), start);
      default:
        throw malformed(`wire type ${wire}`, start);
    }
  }

  #take(length: number | bigint, start: number): Uint8Array {
    if (length > this.#bytes.length - this.#at) throw malformed(`${length} bytes announced, fewer left`, start);
    this.#at += Number(length);
    return this.#bytes.subarray(this.#at - Number(length), this.#at);
  }

  #varint(): number | bigint {
    let value: number | bigint = 0;
    for (let i = 0; i < 10; i++) {
      const byte = this.#bytes[this.#at];
      if (byte === undefined) throw malformed('the end inside a number', this.#at);
      this.#at++;
      value =
        i < SAFE_BYTES
          ? Number(value) + (byte & 0x7f) * 2 ** (7 * i)
          : BigInt(value) | (BigInt(byte & 0x7f) << BigInt(7 * i));
      if (byte < 0x80) {
        if (value >= 2 ** 64) throw malformed('a number above 64 bits', this.#at - 1);
        return value;
      }
    }
    throw malformed('a number of more than ten bytes', this.#at);
  }
}

function malformed(problem: string, offset: number): SignStateError {
  return new SignStateError('SIGN_BYTES_MALFORMED', `expected canonical protobuf, found ${problem} at byte ${offset}`);
}

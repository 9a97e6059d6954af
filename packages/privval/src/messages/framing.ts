/**
 * Delimited messages on a byte stream: a varint length, then that many bytes (protocol notes,
 * section 2).
 *
 * A chunk of the stream may hold a part of a message, or several messages. The length is checked as
 * soon as it has arrived. So a peer cannot make this process hold more than twice the limit and
 * one chunk.
 */

import { malformedMessage, tooLarge } from '../problems.js';

/**
 * A proposal of Sei holds the hash of each transaction, the last commit, evidence and the header.
 * Sei's nodes pass on consensus messages of up to 4 MiB (`maxMsgSize` of its consensus reactor).
 */
export const REQUEST_BYTES_MAX = 4 * 1024 * 1024 + 16 * 1024;
/** A length of 2^28 or more needs five bytes. No limit here comes near it. */
const PREFIX_BYTES_MAX = 4;
const EMPTY = new Uint8Array(0);

/** Prefixes a message with its length. With a `tag` before that, the result is a field of protobuf. */
export function encodeDelimited(message: Uint8Array, tag?: number): Uint8Array {
  const prefix: number[] = tag === undefined ? [] : [tag];
  let rest = message.length;
  while (rest >= 0x80) {
    prefix.push((rest & 0x7f) | 0x80);
    rest >>>= 7;
  }
  prefix.push(rest);
  const framed = new Uint8Array(prefix.length + message.length);
  framed.set(prefix, 0);
  framed.set(message, prefix.length);
  return framed;
}

/** Collects chunks and returns messages, in order. */
export class DelimitedReader {
  readonly #messageBytesMax: number;
  /** The bytes that were not returned yet. */
  #unread: Uint8Array = EMPTY;
  /** Free space directly behind `#unread`, in a buffer of the reader's own. */
  #room: Uint8Array = EMPTY;

  /** @param messageBytesMax - largest message, bytes without its prefix */
  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  /** Number of bytes that were not returned in a message yet. */
  get bufferedBytes(): number {
    return this.#unread.length;
  }

  /**
   * Takes a chunk. The reader owns it from here on.
   *
   * Later chunks of a message are copied. A chunk of one byte may be a view of a whole frame, so a
   * list of chunks could take a thousand times the message's size.
   */
  push(chunk: Uint8Array): void {
    if (this.#unread.length === 0) {
      this.#unread = chunk;
      return;
    }
    const length = this.#unread.length + chunk.length;
    if (chunk.length > this.#room.length) {
      const grown = Buffer.alloc(2 * length);
      grown.set(this.#unread);
      this.#room = grown.subarray(this.#unread.length);
      this.#unread = grown.subarray(0, this.#unread.length);
    }
    this.#room.set(chunk);
    this.#room = this.#room.subarray(chunk.length);
    this.#unread = Buffer.from(this.#unread.buffer, this.#unread.byteOffset, length);
  }

  /**
   * The next message, without its prefix, or undefined if more bytes are needed.
   *
   * @throws Problem `MESSAGE_TOO_LARGE`, `MESSAGE_MALFORMED` (a prefix padded with zeros or
   *   over 4 bytes)
   */
  next(): Uint8Array | undefined {
    const prefix = this.#peekPrefix();
    if (prefix === undefined) return undefined;
    const { length, prefixBytes } = prefix;
    if (length > this.#messageBytesMax) throw tooLarge(length, this.#messageBytesMax);
    const all = this.#unread;
    const end = prefixBytes + length;
    if (all.length < end) return undefined;
    // An empty view would keep the buffer of a large message in memory.
    this.#unread = all.length === end ? EMPTY : all.subarray(end);
    if (all.length === end) this.#room = EMPTY;
    return all.subarray(prefixBytes, end);
  }

  #peekPrefix(): { length: number; prefixBytes: number } | undefined {
    let length = 0;
    let prefixBytes = 0;
    for (const byte of this.#unread) {
      if (prefixBytes === PREFIX_BYTES_MAX) throw malformedMessage(0, 'a length prefix over 4 bytes');
      length |= (byte & 0x7f) << (7 * prefixBytes);
      prefixBytes += 1;
      if (byte < 0x80) {
        // Go writes the shortest form. A longer one means that the stream is out of step.
        if (byte === 0 && prefixBytes > 1) throw malformedMessage(0, 'a padded length prefix');
        return { length, prefixBytes };
      }
    }
    return undefined;
  }
}

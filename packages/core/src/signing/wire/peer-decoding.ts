/**
 * Decodes protobuf that a peer sent, in bounded memory.
 *
 * An empty message costs its sender two bytes, but costs this process some hundred. So one frame
 * could fill the heap before any check of its lists. The reader counts while it decodes instead.
 */

import { BinaryReader } from '@bufbuild/protobuf/wire';
import type { Format } from '@quorumsign/base';
import { Frame } from '../../gen/cosigner/cosigner.js';
import { assertKnownFromPeer, badInput, readFromPeer } from '../errors.js';
import { rawField } from './raw-fields.js';

/**
 * Maximum number of tags, lengths and integers in a message, at all depths. Each takes at least one
 * byte, so a message of this many bytes is always within the limit.
 */
export const NUMBERS_MAX = 131_072;
/**
 * The fields of a longer message are copied out of it. Otherwise one short field that is kept would
 * keep the whole message in memory.
 */
const SHARED_BYTES_MAX = 2048;
/** No name of an epoch, id of a change or digest is longer than a SHA-256. */
const NAME_BYTES_MAX = 32;

/**
 * The decoder has no error class of its own. So every error of `decode` counts as the peer's fault,
 * and `decode` must do nothing else.
 *
 * @throws Problem `FRAME_MALFORMED`
 */
export function decodeFromPeer<T>(
  message: { decode(input: BinaryReader | Uint8Array): T },
  bytes: Uint8Array,
  numbersMax = NUMBERS_MAX,
): T {
  return readFromPeer(
    'FRAME_MALFORMED',
    (error): error is Error => error instanceof Error,
    () => message.decode(bytes.length <= SHARED_BYTES_MAX ? unpooled(bytes) : new BoundedReader(bytes, numbersMax)),
  );
}

/** Node cuts short buffers from a pool of up to 64 KiB. One entry of the log would keep all of it. */
function unpooled(bytes: Uint8Array): Uint8Array {
  return bytes.buffer.byteLength <= SHARED_BYTES_MAX ? bytes : new Uint8Array(bytes);
}

/**
 * Decodes a message that has a version. Bytes of a newer release may not fit the schema. Only then
 * is the version looked for separately, so a frame is read once on the way to a signature.
 *
 * @param field - the number of `version` in the message
 * @throws Problem `NEWER_RELEASE`, `FRAME_MALFORMED`
 */
export function decodeVersioned<T extends { readonly version?: number | undefined }>(
  { format, field }: { readonly format: Format; readonly field: number },
  message: { decode(input: BinaryReader | Uint8Array): T },
  bytes: Uint8Array,
  numbersMax = NUMBERS_MAX,
): T {
  let decoded: T;
  try {
    decoded = decodeFromPeer(message, bytes, numbersMax);
  } catch (error) {
    assertKnownFromPeer(format, rawField(bytes, field));
    throw error;
  }
  assertKnownFromPeer(format, decoded.version);
  return decoded;
}

/**
 * Also limits the names in the frame, because they are turned into text.
 *
 * @throws Problem `NEWER_RELEASE`, `FRAME_MALFORMED`, `NAME_REFUSED`
 */
export function decodeFrame(bytes: Uint8Array): Frame {
  const frame = decodeVersioned({ format: 'frame', field: 17 }, Frame, bytes);
  assertName(frame.epoch);
  if (frame.ceremony === undefined) return frame;
  const { change, recovered, proposal, end, state } = frame.ceremony;
  const names = [change, recovered?.name, proposal?.from, end?.change?.from];
  for (const name of [...names, end?.holders?.digest, state?.holds?.digest]) assertName(name);
  return frame;
}

function assertName(name: Uint8Array | undefined): void {
  if (name === undefined || name.length <= NAME_BYTES_MAX) return;
  const problem = `expected a name or digest of at most ${NAME_BYTES_MAX} bytes, found ${name.length}`;
  throw badInput('NAME_REFUSED', problem);
}

class BoundedReader extends BinaryReader {
  readonly #numbersMax: number;
  #numbers = 0;

  constructor(bytes: Uint8Array, numbersMax: number) {
    super(bytes);
    this.#numbersMax = numbersMax;
    // In the library this one is a property, not a method.
    const uint32 = this.uint32.bind(this);
    this.uint32 = () => this.#counted(uint32());
  }

  override uint64(): bigint | string {
    return this.#counted(super.uint64());
  }

  override bytes(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(super.bytes());
  }

  #counted<T>(value: T): T {
    if (++this.#numbers <= this.#numbersMax) return value;
    throw new RangeError(`expected at most ${this.#numbersMax} numbers in a message, found more`);
  }
}

/**
 * A proposal has what all homes know of all chains, which can be more than a frame holds. So a long
 * message goes in parts. A short one is a single frame.
 */

import { FRAME_BYTES_MAX, SEND_QUEUE_BYTES_MAX } from '@quorumsign/net/peer';

/** Neither a message nor a frame of a running cosigner begins so. */
const MORE = Buffer.from('recovery, more follows\n');
const PART_BYTES = FRAME_BYTES_MAX - MORE.length;
/** All parts are queued at once. */
export const MESSAGE_BYTES_MAX: number = SEND_QUEUE_BYTES_MAX - 2 * FRAME_BYTES_MAX;

/** The end of the message goes first. So the last frame has its beginning, and cannot look like a part. @throws Error */
export function partsOf(message: Uint8Array): Uint8Array[] {
  if (message.length > MESSAGE_BYTES_MAX) throw tooLong();
  const parts: Uint8Array[] = [];
  let end = message.length;
  for (; end > FRAME_BYTES_MAX; end -= PART_BYTES)
    parts.push(Buffer.concat([MORE, message.subarray(end - PART_BYTES, end)]));
  return [...parts, message.subarray(0, end)];
}

/** Puts the messages of one connection together again. */
export class PartJoiner {
  #parts: Uint8Array[] = [];
  #bytes = 0;

  /** @returns undefined if more follows @throws Error */
  take(frame: Uint8Array): Uint8Array | undefined {
    if (!MORE.equals(frame.subarray(0, MORE.length))) {
      const message = Buffer.concat([frame, ...this.#parts.reverse()]);
      [this.#parts, this.#bytes] = [[], 0];
      return message;
    }
    // An empty part takes memory too.
    this.#bytes += FRAME_BYTES_MAX;
    if (this.#bytes > MESSAGE_BYTES_MAX + FRAME_BYTES_MAX) throw tooLong();
    this.#parts.push(frame.subarray(MORE.length));
    return undefined;
  }
}

function tooLong(): Error {
  return new Error(
    `the machines of a recovery exchange at most ${MESSAGE_BYTES_MAX} bytes at once, and these homes know more. Let only t machines take part, and name the others with --lost`,
  );
}

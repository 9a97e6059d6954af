// The bytes of one case on a raw transport, and the messages that a signer finds in them.

import { mutateBytes, mutateFields } from './mutate.mjs';
import { honestRequest } from './requests.mjs';
import { delimit, encode, varint } from './wire.mjs';

/** The largest request, bytes: a proposal of 4 MiB, and 16 KiB for the rest. */
const REQUEST_BYTES_MAX = 4 * 1024 * 1024 + 16 * 1024;
/**
 * Behind an altered prefix, a large extension reads as half a million messages. To judge them all would
 * stop this process, and the honest node in it, for longer than any of its time limits.
 */
const MESSAGES_MAX = 2000;

/**
 * One or a few requests with their length prefixes. Most are altered.
 *
 * @param {import('./random.mjs').Random} random
 * @param {string} chainId
 * @param {bigint} height
 * @returns {Buffer}
 */
export function framedRequests(random, chainId, height) {
  const honest = () => honestRequest(random, chainId, height);
  const message = random.weighted([
    [4, () => encode(honest())],
    [10, () => encode(mutateFields(random, honest()))],
    [1, () => encode(mutateFields(random, mutateFields(random, honest())))],
    [5, () => mutateBytes(random, encode(honest()))],
  ]);
  const plain = random.weighted([
    [14, () => delimit(message())],
    [2, () => Buffer.concat([delimit(message()), delimit(message()), delimit(message())])],
    [1, () => mutateBytes(random, delimit(message()))],
    [1, () => oddFraming(random, message())],
  ])();
  const { messages } = deframe(plain);
  return messages.length > MESSAGES_MAX ? Buffer.concat(messages.slice(0, MESSAGES_MAX).map(delimit)) : plain;
}

/** Length prefixes that no node writes, and bytes without a meaning. */
function oddFraming(random, message) {
  return random.weighted([
    [
      2,
      () =>
        Buffer.concat([varint(random.pick([REQUEST_BYTES_MAX + 1, 2 ** 24, 2 ** 28 - 1, 2 ** 31, 2 ** 40])), message]),
    ],
    [2, () => Buffer.concat([Buffer.from('8100', 'hex'), message])],
    [2, () => Buffer.alloc(12, 0xff)],
    [1, () => Buffer.alloc(1 + random.below(200))],
    [2, () => delimit(message).subarray(0, random.below(message.length + 1))],
    [1, () => random.bytes(random.below(300))],
  ])();
}

/**
 * The messages in a stream of bytes, and what follows them: nothing, half a message, or an invalid
 * prefix.
 */
export function deframe(bytes) {
  const messages = [];
  let at = 0;
  while (at < bytes.length) {
    let length = 0;
    let prefix = 0;
    for (; ; prefix++) {
      if (prefix === 4) return { messages, rest: at + prefix < bytes.length ? 'broken' : 'half' };
      const byte = bytes[at + prefix];
      if (byte === undefined) return { messages, rest: 'half' };
      length += (byte & 0x7f) * 2 ** (7 * prefix);
      if (byte >= 0x80) continue;
      if (byte === 0 && prefix > 0) return { messages, rest: 'broken' };
      break;
    }
    at += prefix + 1;
    if (length > REQUEST_BYTES_MAX) return { messages, rest: 'broken' };
    if (bytes.length - at < length) return { messages, rest: 'half' };
    messages.push(bytes.subarray(at, at + length));
    at += length;
  }
  return { messages, rest: 'none' };
}

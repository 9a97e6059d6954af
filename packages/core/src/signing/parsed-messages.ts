/**
 * Parses sign bytes strictly, and only once for the same bytes. One message arrives several times
 * within a few milliseconds: in the node's request, in the log entry, in the marks of the peers,
 * and in the result.
 *
 * The parsed message depends only on the bytes, and has its own copy of them. So the same object
 * can be returned again.
 */

import { type ParsedSignBytes, parseSignBytes, SIGN_BYTES_MAX } from '@quorumsign/sign-state';
import { bytesKey } from './bytes.js';

/** Maximum number of remembered messages. That is enough for two of each chain. */
const REMEMBERED_MAX = 512;

export class ParsedMessages {
  readonly #parsed = new Map<string, ParsedSignBytes>();

  /** @throws SignStateError as `parseSignBytes` */
  parse(bytes: Uint8Array): ParsedSignBytes {
    if (bytes.length > SIGN_BYTES_MAX) return parseSignBytes(bytes);
    const key = bytesKey(bytes);
    const known = this.#parsed.get(key);
    if (known !== undefined) return known;
    const parsed = parseSignBytes(bytes);
    this.#parsed.set(key, parsed);
    for (const oldest of this.#parsed.keys()) {
      if (this.#parsed.size <= REMEMBERED_MAX) break;
      this.#parsed.delete(oldest);
    }
    return parsed;
  }
}

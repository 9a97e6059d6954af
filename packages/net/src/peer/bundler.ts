/**
 * Gathers frames into one packet while an earlier packet is being written. gRPC writes a stream's
 * messages one by one, about one in each turn of the event loop, and each costs both ends more than the
 * signature that it carries. A busy process that made more packets than that would fall ever further behind.
 */

import { BUNDLE_BYTES_MAX, encodeBundle } from './packet.js';

export class Bundler {
  readonly #write: (packet: Buffer) => void;
  #waiting: Buffer[] = [];
  #bytes = 0;

  constructor(write: (packet: Buffer) => void) {
    this.#write = write;
  }

  /** Length of the packets that wait. */
  get bytes(): number {
    return this.#bytes;
  }

  /** @param packet - an encoded frame */
  add(packet: Buffer): void {
    if (this.#bytes + packet.length > BUNDLE_BYTES_MAX) this.flush();
    this.#waiting.push(packet);
    this.#bytes += packet.length;
    if (packet.length > BUNDLE_BYTES_MAX) this.flush();
  }

  /** Call it when nothing is being written, and before any other packet, so that their order stays. */
  flush(): void {
    const packets = this.#waiting;
    const [first, second] = packets;
    if (first === undefined) return;
    this.#waiting = [];
    this.#bytes = 0;
    this.#write(second === undefined ? first : encodeBundle(packets));
  }
}

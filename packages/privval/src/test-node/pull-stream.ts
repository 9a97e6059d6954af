/**
 * Reads a socket on demand, with a time limit for each read, like a node.
 */

import type { Socket } from 'node:net';
import type { Clock } from '@quorumsign/base';
import { Problem } from '@quorumsign/base';

export class PullStream {
  readonly #socket: Socket;
  readonly #clock: Clock;
  #chunks: Buffer[] = [];
  #bytes = 0;
  #ended = false;
  #wake: (() => void) | undefined;

  constructor(socket: Socket, clock: Clock) {
    this.#socket = socket;
    this.#clock = clock;
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.#bytes += chunk.length;
      this.#wake?.();
    });
    const end = () => {
      this.#ended = true;
      this.#wake?.();
    };
    socket.on('end', end);
    socket.on('close', end);
    socket.resume();
  }

  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  /** Closes both directions when all written bytes have left. Answers are no longer read. */
  destroySoon(): void {
    this.#ended = true;
    this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  /**
   * Closes with a reset if the transport has one (tcp). The kernel does the same for a process that
   * died with unread bytes.
   */
  reset(): void {
    const { remoteAddress, writableEnded } = this.#socket;
    // A socket cannot be reset after its own end was sent. Node.js would keep its handle.
    const resettable = remoteAddress !== undefined && !writableEnded && !this.#ended;
    this.#ended = true;
    if (!resettable) this.#socket.destroy();
    else this.#socket.resetAndDestroy();
  }

  /** Exactly `length` bytes. @throws Problem `READ_TIMEOUT`, `CONNECTION_LOST` */
  async read(length: number, timeoutMs: number): Promise<Buffer> {
    let expired = false;
    const cancel = this.#clock.setTimer(timeoutMs, () => {
      expired = true;
      this.#wake?.();
    });
    try {
      while (this.#bytes < length) {
        if (this.#ended) throw new Problem('CONNECTION_LOST', 'the signer closed the connection');
        if (expired) throw new Problem('READ_TIMEOUT', `no answer within ${timeoutMs} ms`);
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      cancel();
      this.#wake = undefined;
    }
    const all = Buffer.concat(this.#chunks);
    const out = all.subarray(0, length);
    this.#chunks = [all.subarray(length)];
    this.#bytes = all.length - length;
    return out;
  }
}

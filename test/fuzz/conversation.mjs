// The calls on one HTTP/2 connection: the data that came for each, and whether it is over. The
// signer may answer a call before it sees the reset of that call. So a call is remembered until its
// answer is read.

import { takeFrames } from './http2.mjs';

const [DATA, HEADERS, RESET, GOAWAY] = [0, 1, 3, 7];
const END_STREAM = 1;

export class Conversation {
  #calls = new Map();
  #stray;
  /** A signer that goes away names the last call that it may still answer (RFC 9113, 6.8). */
  #lastTaken = Number.POSITIVE_INFINITY;

  /** @param stray - called when data comes for a call that was never made, or is over */
  constructor(stream, stray) {
    this.stream = stream;
    this.#stray = stray;
  }

  get goneAway() {
    return Number.isFinite(this.#lastTaken);
  }

  /** @param what - any value; `answer` returns it with the reply */
  begin(id, what) {
    this.#calls.set(id, { what, data: [], over: false });
  }

  /** Waits until the call is over, or the connection. @returns whether it is */
  async over(id, withinMs) {
    const isOver = () => {
      this.#read();
      return id > this.#lastTaken || this.#calls.get(id)?.over === true;
    };
    return this.stream.until(isOver, withinMs);
  }

  /**
   * The reply to a call, without gRPC's prefix; undefined if nothing came, or only half a message.
   */
  answer(id) {
    const { what, data } = this.#calls.get(id);
    const bytes = Buffer.concat(data);
    this.#calls.delete(id);
    const whole = bytes.length >= 5 && bytes.length === 5 + bytes.readUInt32BE(1);
    return { what, reply: whole ? bytes.subarray(5) : undefined };
  }

  /** The calls whose answer was not read yet. */
  get left() {
    this.#read();
    return [...this.#calls.keys()];
  }

  #read() {
    for (const { type, flags, stream, payload } of takeFrames(this.stream)) {
      if (type === GOAWAY) this.#lastTaken = payload.readUInt32BE(0);
      const call = this.#calls.get(stream);
      if (type === DATA && payload.length > 0 && call === undefined) this.#stray(stream);
      if (call === undefined) continue;
      if (type === DATA) call.data.push(payload);
      if (type === RESET || (type === HEADERS && (flags & END_STREAM) !== 0)) call.over = true;
    }
  }
}

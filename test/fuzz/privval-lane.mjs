// One address that a cosigner dials. The fuzzer is the node, and takes the connections one after
// the other. It disturbs some of them before they are secured. On the others it runs a series of
// cases after a correct handshake.

import { deframe, framedRequests } from './framing.mjs';
import { flip } from './mutate.mjs';
import { pieces, Stream } from './streams.mjs';
import { delimit, encode } from './wire.mjs';

/** The signer's deadline is 2.5 s, and it answers a malformed message at once. The rest is room. */
const ANSWER_MS = 6000;
/** The signer dials again within a second. The rest is room, because its machine is busy. */
const REDIAL_MS = 5000;
const CASES_PER_CONNECTION = 40;
/**
 * The signer closes a connection 15 s after the first byte of a handshake, or after half a message.
 * The rest is room.
 */
const SILENCE_MS = 15_000 + 3000;
/**
 * A signer stays away from a node whose last request was for another chain. So this follows each
 * request that may be one. The next request does not do: a large one may arrive too late.
 */
const PING = encode([{ field: 7, fields: [] }]);

export class PrivvalLane {
  #target;
  #options;
  #waiting = [];
  #wake = (_reason) => {};

  /**
   * `server`: is listening already; its earlier connections do not belong to this lane. `link`:
   * secures a stream. `disturb`: disturbs a connection before it is secured; undefined if nothing
   * secures it. `unsecuredBytesMax`: bytes that a signer may send before the node has proved its
   * identity.
   */
  constructor(target, options) {
    this.#target = target;
    this.#options = options;
  }

  start() {
    this.#options.server.removeAllListeners('connection').on('connection', (socket) => this.#accepted(socket));
  }

  stop() {
    for (const socket of this.#waiting) socket.destroy();
    return new Promise((resolve) => this.#options.server.close(resolve));
  }

  async run(goesOn) {
    while (goesOn()) {
      const stream = await this.#connection();
      if (stream === undefined) {
        this.#target.blame(this.#target.cases, `no connection within ${REDIAL_MS} ms`);
        continue;
      }
      try {
        const first = this.#target.next();
        const disturbed = this.#options.disturb !== undefined && first.random.chance(0.4);
        await (disturbed ? this.#disturb(stream, first) : this.#session(stream, goesOn));
      } finally {
        stream.close();
      }
    }
  }

  async #disturb(stream, { number, random }) {
    const { disturb, unsecuredBytesMax } = this.#options;
    const { silent } = await disturb(stream, random);
    // Before the first byte a signer waits for hours, because its connection may be a standby.
    if (silent && stream.socket.bytesWritten > 0 && random.chance(0.02)) {
      if (!(await stream.closes(SILENCE_MS))) this.#target.blame(number, 'a handshake may hang for ever');
    } else await stream.closes(random.below(100));
    this.#target.count(stream.ended ? 'closed' : 'waited');
    if (stream.bytes > unsecuredBytesMax)
      this.#target.blame(number, `${stream.bytes} bytes before the node was believed`);
    stream.close(random);
  }

  async #session(stream, goesOn) {
    const link = await this.#options.link(stream);
    if (link === undefined) return this.#target.blame(this.#target.cases, 'a good handshake was refused');
    for (let left = CASES_PER_CONNECTION; left > 0 && goesOn() && !stream.ended; left--) {
      if (!(await this.#case(link, this.#target.next()))) return;
      await this.#target.pause();
    }
  }

  /** @returns whether the connection can be used again */
  async #case(link, { number, random, height }) {
    const plain = framedRequests(random, this.#options.chainId, height);
    const odd = link.sealOdd !== undefined && random.chance(0.03);
    if (odd || random.chance(0.03)) return this.#spoil(link, plain, { number, random, odd });
    return this.#exchange(link, plain, { number, random });
  }

  /**
   * Sends a frame with one flipped bit, or a frame that no node makes. On an unprotected transport,
   * the node only leaves early. Nothing may be answered.
   */
  async #spoil(link, plain, { random, number, odd }) {
    const { stream } = link;
    const { messages } = deframe(plain);
    const before = stream.bytes;
    // Messages that are complete before the flipped bit may be answered. So the oracle must know
    // that they were asked.
    const sealed = odd ? link.sealOdd(random) : link.seal(this.#ask(plain).sent);
    for (const piece of pieces(random, odd || link.sealOdd === undefined ? sealed : flip(random, sealed)))
      stream.write(piece);
    await stream.closes(random.below(30));
    const alone = odd || (link.sealOdd !== undefined && messages.length < 2 && plain.length < 1000);
    if (alone && stream.bytes > before) this.#target.blame(number, 'an answer to an altered frame');
    this.#target.count(stream.ended ? 'closed' : 'waited');
    stream.close(random);
    return false;
  }

  async #exchange(link, plain, { number, random }) {
    const { oracle } = this.#target;
    const { stream } = link;
    const { rest } = deframe(plain);
    const { asked, sent } = this.#ask(plain);
    for (const piece of pieces(random, link.seal(sent))) stream.write(piece);
    const violations = oracle.violations.length;
    for (const each of asked) {
      const reply = await link.receive(ANSWER_MS);
      if (reply === undefined) {
        if (!stream.ended)
          this.#target.blame(
            number,
            `no answer within ${ANSWER_MS} ms to ${each.request.toString('hex').slice(0, 400)}`,
          );
        this.#target.count('closed');
        return false;
      }
      this.#target.count(oracle.judge(each, reply));
    }
    for (const each of oracle.violations.slice(violations)) this.#target.blame(number, each);
    if (rest === 'none') return true;
    const silentUntilEnd = rest === 'half' && random.chance(0.02);
    if (rest === 'half' && !silentUntilEnd) {
      this.#target.count('waited');
      return false;
    }
    if (!(await stream.closes(silentUntilEnd ? SILENCE_MS : ANSWER_MS)))
      this.#target.blame(
        number,
        `the connection goes on behind ${rest === 'half' ? 'half a message and silence' : 'a broken prefix'}`,
      );
    this.#target.count('closed');
    return false;
  }

  /** Tells the oracle of the whole messages. @returns also the bytes to send, with the pings that are needed */
  #ask(plain) {
    const { oracle } = this.#target;
    const { messages } = deframe(plain);
    const asked = messages
      .map((each) => oracle.ask(each))
      .flatMap((each) => ('why' in each.meaning ? [each, oracle.ask(PING)] : each));
    const end = messages.reduce((sum, each) => sum + delimit(each).length, 0);
    return { asked, sent: Buffer.concat([...asked.map(({ request }) => delimit(request)), plain.subarray(end)]) };
  }

  #accepted(socket) {
    this.#waiting.push(socket);
    socket.on('error', () => {});
    this.#wake();
  }

  async #connection() {
    const timer = setTimeout(() => this.#wake('late'), REDIAL_MS);
    let late = false;
    while (this.#waiting.length === 0 && !late) {
      late =
        (await new Promise((resolve) => {
          this.#wake = resolve;
        })) === 'late';
    }
    clearTimeout(timer);
    const socket = this.#waiting.shift();
    return socket && new Stream(socket);
  }
}

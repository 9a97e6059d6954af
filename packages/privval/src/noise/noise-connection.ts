/**
 * The signer's end of `noise://` (CometBFT 0.40), as a {@link SecurityLayer}. It is libp2p Noise
 * XX. The signer dials, so it is the initiator (protocol notes, section 1.5). The node's peer id is
 * pinned. The signer shows its own identity only after the node has proved this id.
 *
 * The node checks the signer's peer id only after the handshake. If it is the wrong one, the node
 * just closes. The signer then sees a good handshake and the end of the stream.
 */

import type { KeyObject } from 'node:crypto';
import { isProblem } from '@quorumsign/base';
import type { LayerOutput, SecurityLayer } from '../channel/node-channel.js';
import { malformedHandshake } from '../problems.js';
import { type CipherState, TAG_BYTES } from './cipher-state.js';
import { NoiseHandshake } from './handshake.js';
import { checkIdentityPayload, encodeIdentityPayload } from './identity-payload.js';

/** On the stream, a message has two bytes of length, big-endian, then that many bytes. */
const LENGTH_BYTES = 2;
const MESSAGE_BYTES_MAX = 65_535;
/** Largest amount of data in one transport message. */
const NOISE_DATA_BYTES_MAX = MESSAGE_BYTES_MAX - TAG_BYTES;
const NOTHING = Buffer.alloc(0);

export interface NoiseConnectionOptions {
  /** Ed25519 private key of this signer's identity, which the node pins. */
  readonly identityKey: KeyObject;
  /** Multihash of the node's peer id. */
  readonly nodePeerId: Uint8Array;
  /** Both secrets are 32 fresh random bytes. The constructor wipes them. */
  readonly staticSecret: Uint8Array;
  readonly ephemeralSecret: Uint8Array;
}

export class NoiseConnection implements SecurityLayer {
  readonly #options: NoiseConnectionOptions;
  readonly #handshake: NoiseHandshake;
  readonly #reader = new MessageReader();
  #ciphers: { readonly send: CipherState; readonly receive: CipherState } | undefined;

  constructor(options: NoiseConnectionOptions) {
    this.#options = options;
    const { staticSecret, ephemeralSecret } = options;
    this.#handshake = new NoiseHandshake({ role: 'initiator', staticSecret, ephemeralSecret });
  }

  get secured(): boolean {
    return this.#ciphers !== undefined;
  }

  hello(): Uint8Array {
    return frameMessage(this.#handshake.write(NOTHING));
  }

  receive(chunk: Uint8Array): LayerOutput {
    this.#reader.push(chunk);
    let send: Uint8Array | undefined;
    const plain: Uint8Array[] = [];
    for (let message = this.#reader.next(); message !== undefined; message = this.#reader.next()) {
      if (this.#ciphers === undefined) send = this.#finish(message);
      else {
        const data = this.#ciphers.receive.decrypt(NOTHING, message);
        // Noise allows empty messages. They contain no data.
        if (data.length > 0) plain.push(data);
      }
    }
    return { send, plain };
  }

  seal(bytes: Uint8Array): Uint8Array {
    if (this.#ciphers === undefined) throw new Error('seal before the handshake is complete');
    const parts: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += NOISE_DATA_BYTES_MAX) {
      parts.push(frameMessage(this.#ciphers.send.encrypt(NOTHING, bytes.subarray(at, at + NOISE_DATA_BYTES_MAX))));
    }
    return Buffer.concat(parts);
  }

  /** Checks the node's message 2, and returns this signer's message 3. */
  #finish(message: Uint8Array): Uint8Array {
    let payload: Buffer;
    try {
      payload = this.#handshake.read(message);
    } catch (cause) {
      // Anything other than libp2p Noise fails to authenticate. Often another service listens
      // there.
      if (!isProblem(cause, 'FRAME_TAG_INVALID')) throw cause;
      throw malformedHandshake('a libp2p Noise handshake', { cause });
    }
    const { remoteStatic } = this.#handshake;
    if (remoteStatic === undefined) throw new Error('impossible: message 2 without a static key');
    checkIdentityPayload(payload, remoteStatic, this.#options.nodePeerId);
    const own = encodeIdentityPayload(this.#options.identityKey, this.#handshake.staticPublic);
    const last = frameMessage(this.#handshake.write(own));
    this.#ciphers = this.#handshake.split();
    return last;
  }
}

class MessageReader {
  #pending: Buffer = Buffer.alloc(0);

  push(chunk: Uint8Array): void {
    this.#pending = this.#pending.length === 0 ? Buffer.from(chunk) : Buffer.concat([this.#pending, chunk]);
  }

  /** The next whole message, or undefined. */
  next(): Buffer | undefined {
    if (this.#pending.length < LENGTH_BYTES) return undefined;
    const end = LENGTH_BYTES + this.#pending.readUInt16BE(0);
    if (this.#pending.length < end) return undefined;
    const message = this.#pending.subarray(LENGTH_BYTES, end);
    this.#pending = this.#pending.subarray(end);
    return message;
  }
}

/** @param message - at most 65535 bytes */
export function frameMessage(message: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(LENGTH_BYTES + message.length);
  framed.writeUInt16BE(message.length, 0);
  framed.set(message, LENGTH_BYTES);
  return framed;
}

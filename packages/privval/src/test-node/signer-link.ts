/**
 * The node's end of a signer's connection: SecretConnection over tcp, plain over unix, or Noise.
 *
 * This code follows the protocol notes (section 1.2). It shares only Merlin and Noise with
 * the signer's end.
 * Like a real node, it leaves bytes of earlier frames in the filler, and accepts any identity that
 * is proved.
 */

import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  hkdfSync,
  type KeyObject,
  sign,
  verify,
} from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { NoiseHandshake } from '../noise/handshake.js';
import { checkIdentityPayload, encodeIdentityPayload } from '../noise/identity-payload.js';
import { frameMessage } from '../noise/noise-connection.js';
import { MerlinTranscript } from '../secret-connection/merlin.js';
import type { PullStream } from './pull-stream.js';
import { delimit, WireMessage, writeFields } from './wire.js';

/** Carries the bytes of messages to and from a signer. */
export interface SignerLink {
  /** The signer's identity, 32 bytes. Undefined over unix and Noise. */
  readonly peerKey: Uint8Array | undefined;
  write(bytes: Uint8Array): void;
  /** Writes bytes of which one bit is altered on the way. */
  writeAltered(bytes: Uint8Array): void;
  read(length: number, timeoutMs: number): Promise<Buffer>;
}

/** No protection. */
export function createPlainLink(stream: PullStream): SignerLink {
  return {
    peerKey: undefined,
    write: (bytes) => stream.write(bytes),
    writeAltered: (bytes) => {
      const altered = Uint8Array.from(bytes);
      // Only protobuf can notice a change here. So the first tag gets a wire type that does not exist.
      const tagAt = altered.findIndex((byte) => byte < 0x80) + 1;
      altered[tagAt] = (altered[tagAt] ?? 0) ^ 0x04;
      stream.write(altered);
    },
    read: (length, timeoutMs) => stream.read(length, timeoutMs),
  };
}

/** Runs the handshake as the listening side. @throws Problem `test-node` */
export async function acceptSecretLink(
  stream: PullStream,
  options: { identitySeed: Uint8Array; ephemeralSecret: Uint8Array; timeoutMs: number },
): Promise<SignerLink> {
  const { timeoutMs } = options;
  const ephemeral = privateKey('X25519', options.ephemeralSecret);
  const local = publicBytes(ephemeral);
  stream.write(delimit(writeFields([[1, local]])));
  const remote = (await stream.read(35, timeoutMs)).subarray(3);
  const secret = diffieHellman({ privateKey: ephemeral, publicKey: publicKey('X25519', remote) });
  const localIsLeast = Buffer.compare(local, remote) < 0;
  const transcript = new MerlinTranscript('TENDERMINT_SECRET_CONNECTION_TRANSCRIPT_HASH');
  transcript.append('EPHEMERAL_LOWER_PUBLIC_KEY', localIsLeast ? local : remote);
  transcript.append('EPHEMERAL_UPPER_PUBLIC_KEY', localIsLeast ? remote : local);
  transcript.append('DH_SECRET', secret);
  const challenge = transcript.challenge('SECRET_CONNECTION_MAC', 32);
  const info = 'TENDERMINT_SECRET_CONNECTION_KEY_AND_CHALLENGE_GEN';
  const okm = Buffer.from(hkdfSync('sha256', secret, '', info, 96));
  const [first, second] = [okm.subarray(0, 32), okm.subarray(32, 64)];
  const keys = localIsLeast ? { receive: first, send: second } : { receive: second, send: first };
  const link = new SealedLink(stream, secretFrames(stream, keys));

  const identity = privateKey('Ed25519', options.identitySeed);
  const ownKey = writeFields([[1, publicBytes(identity)]]);
  link.write(
    delimit(
      writeFields([
        [1, ownKey],
        [2, sign(null, challenge, identity)],
      ]),
    ),
  );
  const proof = new WireMessage((await link.read(103, timeoutMs)).subarray(1));
  const peerKey = proof.message(1)?.bytes(1) ?? Buffer.alloc(0);
  if (!verify(null, challenge, publicKey('Ed25519', peerKey), proof.bytes(2))) {
    throw new Problem('SIGNATURE_INVALID', 'the signer did not prove its identity key');
  }
  link.peerKey = peerKey;
  return link;
}

/** How one protection seals and opens its frames. */
interface Frames {
  readonly dataBytesMax: number;
  seal(data: Uint8Array): Buffer;
  /** Reads one frame, and returns its data. */
  next(timeoutMs: number): Promise<Buffer>;
}

class SealedLink implements SignerLink {
  peerKey: Uint8Array | undefined;
  readonly #stream: PullStream;
  readonly #frames: Frames;
  #plain: Buffer = Buffer.alloc(0);

  constructor(stream: PullStream, frames: Frames) {
    this.#stream = stream;
    this.#frames = frames;
  }

  write(bytes: Uint8Array): void {
    this.#stream.write(this.#seal(bytes));
  }

  writeAltered(bytes: Uint8Array): void {
    const sealed = this.#seal(bytes);
    sealed[5] = (sealed[5] ?? 0) ^ 1;
    this.#stream.write(sealed);
  }

  async read(length: number, timeoutMs: number): Promise<Buffer> {
    while (this.#plain.length < length) this.#plain = Buffer.concat([this.#plain, await this.#frames.next(timeoutMs)]);
    const out = this.#plain.subarray(0, length);
    this.#plain = this.#plain.subarray(length);
    return out;
  }

  #seal(bytes: Uint8Array): Buffer {
    const { dataBytesMax, seal } = this.#frames;
    const frames: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += dataBytesMax) frames.push(seal(bytes.subarray(at, at + dataBytesMax)));
    return Buffer.concat(frames);
  }
}

function secretFrames(stream: PullStream, keys: { receive: Uint8Array; send: Uint8Array }): Frames {
  // Kept from frame to frame, so that the filler holds old bytes.
  const outgoing = Buffer.alloc(1028, 0xa5);
  let sent = 0n;
  let received = 0n;
  return {
    dataBytesMax: 1024,
    seal(data) {
      outgoing.writeUInt32LE(data.length);
      outgoing.set(data, 4);
      const cipher = createCipheriv('chacha20-poly1305', keys.send, nonce(sent++), { authTagLength: 16 });
      return Buffer.concat([cipher.update(outgoing), cipher.final(), cipher.getAuthTag()]);
    },
    async next(timeoutMs) {
      const sealed = await stream.read(1044, timeoutMs);
      const cipher = createDecipheriv('chacha20-poly1305', keys.receive, nonce(received++), { authTagLength: 16 });
      cipher.setAuthTag(sealed.subarray(1028));
      const frame = Buffer.concat([cipher.update(sealed.subarray(0, 1028)), cipher.final()]);
      return frame.subarray(4, 4 + frame.readUInt32LE());
    },
  };
}

function nonce(count: bigint): Buffer {
  const bytes = Buffer.alloc(12);
  bytes.writeBigUInt64LE(count, 4);
  return bytes;
}

/** RFC 8410 keys are a fixed prefix and 32 bytes. */
function privateKey(curve: 'X25519' | 'Ed25519', secret: Uint8Array): KeyObject {
  const prefix = Buffer.from(`302e020100300506032b65${curve === 'X25519' ? '6e' : '70'}04220420`, 'hex');
  return createPrivateKey({ key: Buffer.concat([prefix, secret]), format: 'der', type: 'pkcs8' });
}

/** Imports 32 public bytes. */
export function publicKey(curve: 'X25519' | 'Ed25519', bytes: Uint8Array): KeyObject {
  const jwk = { kty: 'OKP', crv: curve, x: Buffer.from(bytes).toString('base64url') };
  return createPublicKey({ key: jwk, format: 'jwk' });
}

function publicBytes(key: KeyObject): Buffer {
  return Buffer.from(createPublicKey(key).export({ format: 'jwk' }).x ?? '', 'base64url');
}

// The node's end of a `noise://` connection (CometBFT 0.40). It is the responder of a libp2p Noise
// XX handshake. Like a real node, it checks the signer's peer id only after the handshake. If it is
// the wrong one, it just closes.

const NOTHING = Buffer.alloc(0);

export interface NoiseLinkOptions {
  readonly identitySeed: Uint8Array;
  /** Multihash of the only signer that is admitted. */
  readonly signerPeerId: Uint8Array;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly timeoutMs: number;
}

/** Runs the handshake as the listening side. @throws Problem `node`, `test-node` */
export async function acceptNoiseLink(stream: PullStream, options: NoiseLinkOptions): Promise<SignerLink> {
  const { identitySeed, signerPeerId, randomBytes, timeoutMs } = options;
  const [staticSecret, ephemeralSecret] = [randomBytes(32), randomBytes(32)];
  const handshake = new NoiseHandshake({ role: 'responder', staticSecret, ephemeralSecret });
  handshake.read(await readMessage(stream, timeoutMs));
  const identity = privateKey('Ed25519', identitySeed);
  stream.write(frameMessage(handshake.write(encodeIdentityPayload(identity, handshake.staticPublic))));
  const payload = handshake.read(await readMessage(stream, timeoutMs));
  checkIdentityPayload(payload, handshake.remoteStatic ?? NOTHING, signerPeerId);
  const { send, receive } = handshake.split();
  return new SealedLink(stream, {
    // 65535 minus the tag.
    dataBytesMax: 65_519,
    seal: (data) => frameMessage(send.encrypt(NOTHING, data)),
    next: async (readMs) => receive.decrypt(NOTHING, await readMessage(stream, readMs)),
  });
}

async function readMessage(stream: PullStream, timeoutMs: number): Promise<Buffer> {
  const length = (await stream.read(2, timeoutMs)).readUInt16BE(0);
  return length === 0 ? NOTHING : await stream.read(length, timeoutMs);
}

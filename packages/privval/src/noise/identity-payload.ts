/**
 * With this payload each end of a libp2p Noise handshake proves its identity (libp2p/specs,
 * noise/README.md). It contains the identity's public key, and its signature over the Noise static
 * key. Fields: 1 key, 2 signature, 4 extensions (an empty message).
 */

import { createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { malformedHandshake } from '../problems.js';
import { exportPublicKey, verifyEd25519 } from '../secret-connection/raw-keys.js';
import { decodeIdentityKey, encodeIdentityKey, formatPeerId, type IdentityKey, multihashOf } from './peer-id.js';

const DOMAIN = Buffer.from('noise-libp2p-static-key:');
const TAG = { key: 0x0a, signature: 0x12, extensions: 0x22 };
/** DER of a secp256k1 SubjectPublicKeyInfo with a compressed point, up to the point (RFC 5480). */
const SECP256K1_PREFIX = Buffer.from('3036301006072a8648ce3d020106052b8104000a032200', 'hex');

/** @param identityKey - Ed25519 private key of this signer's identity */
export function encodeIdentityPayload(identityKey: KeyObject, staticPublic: Uint8Array): Uint8Array {
  const key = encodeIdentityKey({ kind: 'ed25519', key: exportPublicKey(identityKey) });
  const signature = sign(null, Buffer.concat([DOMAIN, staticPublic]), identityKey);
  // go-libp2p writes the extensions even when there are none.
  return Buffer.concat([field(TAG.key, key), field(TAG.signature, signature), Buffer.of(TAG.extensions, 0)]);
}

/**
 * Checks the other end's payload. It must decode, its peer id must be the expected one, and the
 * identity must have signed the static key of this handshake.
 *
 * @param expected - multihash of the pinned peer id
 * @throws Problem `HANDSHAKE_MALFORMED`, `PEER_IDENTITY_MISMATCH`,
 *   `HANDSHAKE_SIGNATURE_INVALID`, in this order
 */
export function checkIdentityPayload(payload: Uint8Array, staticPublic: Uint8Array, expected: Uint8Array): void {
  const { key, signature } = decode(payload);
  const identity = decodeIdentityKey(key);
  if (identity === undefined) throw malformedHandshake('an Ed25519 or secp256k1 identity');
  const found = multihashOf(identity);
  if (Buffer.compare(found, expected) !== 0) {
    throw new Problem(
      'PEER_IDENTITY_MISMATCH',
      `expected the identity ${formatPeerId(expected)}, found ${formatPeerId(found)}`,
    );
  }
  if (!isSignedBy(identity, Buffer.concat([DOMAIN, staticPublic]), signature)) {
    throw new Problem('HANDSHAKE_SIGNATURE_INVALID', 'the peer did not prove its identity key');
  }
}

function isSignedBy(identity: IdentityKey, message: Uint8Array, signature: Uint8Array): boolean {
  if (identity.kind === 'ed25519') return verifyEd25519(identity.key, message, signature);
  try {
    const key = createPublicKey({ key: Buffer.concat([SECP256K1_PREFIX, identity.key]), format: 'der', type: 'spki' });
    return verify('sha256', message, key, signature);
  } catch {
    return false; // Bytes that are not a point of the curve prove nothing.
  }
}

function decode(payload: Uint8Array): { readonly key: Uint8Array; readonly signature: Uint8Array } {
  const fields = new Map<number, Uint8Array>();
  for (let at = 0; at < payload.length;) {
    const tag = payload[at] ?? 0;
    const [length, start] = readLength(payload, at + 1);
    if ((tag & 7) !== 2 || fields.has(tag) || start + length > payload.length)
      throw malformedHandshake('a libp2p identity payload');
    fields.set(tag, payload.subarray(start, start + length));
    at = start + length;
  }
  const [key, signature] = [fields.get(TAG.key), fields.get(TAG.signature)];
  if (key === undefined || signature === undefined) throw malformedHandshake('an identity key and its signature');
  return { key, signature };
}

/** Reads a length of one or two bytes. Nothing here is longer than 16383. */
function readLength(bytes: Uint8Array, at: number): [length: number, start: number] {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return [first, at + 1];
  const second = bytes[at + 1] ?? 0x80;
  if (second >= 0x80 || second === 0) throw malformedHandshake('a libp2p identity payload');
  return [(first & 0x7f) | (second << 7), at + 2];
}

function field(tag: number, content: Uint8Array): Buffer {
  return Buffer.concat([Buffer.of(tag, content.length), content]);
}

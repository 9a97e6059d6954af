/**
 * libp2p peer ids. A peer id is a multihash of the identity's public key (libp2p/specs,
 * peer-ids/peer-ids.md). If the key's protobuf has at most 42 bytes, the id contains the key itself
 * (the "identity" multihash). This is the case for Ed25519 and secp256k1. Longer keys are hashed.
 */

import { createHash } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { base32nopad, base58 } from '@scure/base';
import { exportPublicKey, importSecretKey } from '../secret-connection/raw-keys.js';

/** A libp2p PublicKey: type, then data. */
export interface IdentityKey {
  readonly kind: 'ed25519' | 'secp256k1';
  /** Ed25519: 32 bytes. secp256k1: 33 bytes, compressed. */
  readonly key: Uint8Array;
}

const KINDS = { ed25519: { type: 1, bytes: 32 }, secp256k1: { type: 2, bytes: 33 } } as const;
/** CIDv1, codec libp2p-key. */
const CID_PREFIX = Buffer.from('0172', 'hex');
const SECRET_CONNECTION_ID_BYTES = 20;

/** The protobuf of a public key. Type and data are always written. */
export function encodeIdentityKey({ kind, key }: IdentityKey): Uint8Array {
  return Buffer.concat([Buffer.of(0x08, KINDS[kind].type, 0x12, key.length), key]);
}

/** @returns undefined unless the bytes are the one correct encoding of a key of a known kind */
export function decodeIdentityKey(bytes: Uint8Array): IdentityKey | undefined {
  for (const kind of ['ed25519', 'secp256k1'] as const) {
    const key = bytes.subarray(4);
    if (key.length === KINDS[kind].bytes && Buffer.compare(encodeIdentityKey({ kind, key }), bytes) === 0)
      return { kind, key };
  }
  return undefined;
}

/** The multihash of an identity. Keys of both kinds are short enough to stand in it. */
export function multihashOf(identity: IdentityKey): Uint8Array {
  const encoded = encodeIdentityKey(identity);
  return Buffer.concat([Buffer.of(0, encoded.length), encoded]);
}

/** As nodes print it: `12D3KooW…` for Ed25519, `16Uiu2…` for secp256k1. */
export function formatPeerId(multihash: Uint8Array): string {
  return base58.encode(multihash);
}

/**
 * Reads a peer id, in base58 or as a CIDv1 in base32.
 *
 * @returns its multihash, 34 to 44 bytes
 * @throws Problem `ADDRESS_INVALID` naming the text as the address
 */
export function parsePeerId(text: string): Uint8Array {
  const multihash = decodeText(text);
  const [code, length] = multihash ?? [];
  const whole = multihash !== undefined && length === multihash.length - 2;
  const inline = code === 0 && multihash !== undefined && decodeIdentityKey(multihash.subarray(2)) !== undefined;
  if (multihash === undefined || !whole || !(inline || (code === 0x12 && length === 32))) {
    const problem = 'expected a peer id, as quorumsign keys node-id prints it (12D3KooW…)';
    throw new Problem(
      'ADDRESS_INVALID',
      `node address ${JSON.stringify(text.slice(0, 100))}: ${problem}; use noise://PEERID@ip:port`,
    );
  }
  return multihash;
}

/**
 * This signer's peer id, for the node's `noise://PEERID@ip:port`.
 *
 * @param identityKeySeed - 32 bytes
 */
export function peerIdOf(identityKeySeed: Uint8Array): string {
  return formatPeerId(multihashOf({ kind: 'ed25519', key: publicKeyOf(identityKeySeed) }));
}

/**
 * The id of a SecretConnection identity: hex of the first 20 bytes of SHA-256 of the public key.
 */
export function secretConnectionIdOf(identityKeySeed: Uint8Array): string {
  return secretConnectionIdOfKey(publicKeyOf(identityKeySeed));
}

/** The public key of a SecretConnection identity in hex, as Gno.land's `allowed_kms_pubkeys` lists it. */
export function secretConnectionKeyOf(identityKeySeed: Uint8Array): string {
  return Buffer.from(publicKeyOf(identityKeySeed)).toString('hex');
}

/** The id of a SecretConnection identity, from its public key. */
export function secretConnectionIdOfKey(publicKey: Uint8Array): string {
  return createHash('sha256')
    .update(publicKey)
    .digest('hex')
    .slice(0, 2 * SECRET_CONNECTION_ID_BYTES);
}

function publicKeyOf(seed: Uint8Array): Uint8Array {
  return exportPublicKey(importSecretKey('ed25519', seed));
}

function decodeText(text: string): Uint8Array | undefined {
  if (text.length > 128) return undefined;
  try {
    if (!text.startsWith('b')) return base58.decode(text);
    const cid = base32nopad.decode(text.slice(1).toUpperCase());
    return Buffer.compare(cid.subarray(0, 2), CID_PREFIX) === 0 ? cid.subarray(2) : undefined;
  } catch {
    return undefined; // A character is not in the alphabet. The caller says what was expected.
  }
}

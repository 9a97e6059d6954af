/**
 * The forms of an Ed25519 key: what follows from its seed (RFC 8032 section 5.1.5), and how operators and
 * chains write its public key.
 */

import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';

/** DER of an Ed25519 private key up to the seed (RFC 8410). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** The first half of the expanded key, not clamped yet. The caller wipes it. */
export function halfOf(seed: Uint8Array): Uint8Array {
  const expanded = createHash('sha512').update(seed).digest();
  const half = Uint8Array.from(expanded.subarray(0, 32));
  expanded.fill(0);
  return half;
}

export function privateKeyOf(seed: Uint8Array): KeyObject {
  const der = Buffer.concat([PKCS8_PREFIX, seed]);
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  der.fill(0);
  return key;
}

export function publicKeyOf(seed: Uint8Array): Uint8Array {
  const spki = createPublicKey(privateKeyOf(seed)).export({ format: 'der', type: 'spki' });
  return Uint8Array.from(spki.subarray(spki.length - 32));
}

export interface PublicKeyForms {
  readonly address: string;
  /** Base64. */
  readonly publicKey: string;
  /** As the transactions of a Cosmos SDK take it. */
  readonly cosmosPublicKey: { readonly '@type': string; readonly key: string };
}

export function publicKeyForms(key: Uint8Array): PublicKeyForms {
  const publicKey = Buffer.from(key).toString('base64');
  return {
    address: addressOf(key),
    publicKey,
    cosmosPublicKey: { '@type': '/cosmos.crypto.ed25519.PubKey', key: publicKey },
  };
}

/** First 20 bytes of the SHA-256 of the public key, upper-case hexadecimal. */
export function addressOf(publicKey: Uint8Array): string {
  return createHash('sha256').update(publicKey).digest('hex').slice(0, 40).toUpperCase();
}

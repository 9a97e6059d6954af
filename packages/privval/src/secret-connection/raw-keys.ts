/**
 * Converts raw 32-byte Ed25519 and X25519 keys to `node:crypto` key objects and back.
 *
 * Public keys pass as JWK, which takes a tenth of the time of DER. Secret keys pass as DER, because
 * a string could not be wiped. For these curves that is a fixed prefix and the 32 bytes (RFC 8410).
 */

import {
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  type KeyObject,
  verify,
} from 'node:crypto';
import { Problem } from '@quorumsign/base';

/** The last byte of each curve's object identifier 1.3.101.n (RFC 8410, section 3). */
const OID_LAST = { x25519: '6e', ed25519: '70' } as const;
const JWK_CURVE = { x25519: 'X25519', ed25519: 'Ed25519' } as const;
type Curve = keyof typeof OID_LAST;

export const KEY_BYTES = 32;

/**
 * @param secret - 32 bytes: an Ed25519 seed (RFC 8032) or an X25519 scalar before clamping (RFC
 *   7748)
 */
export function importSecretKey(curve: Curve, secret: Uint8Array): KeyObject {
  assertLength(secret);
  const prefix = Buffer.from(`302e020100300506032b65${OID_LAST[curve]}04220420`, 'hex');
  const der = Buffer.concat([prefix, secret]);
  try {
    return createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  } finally {
    der.fill(0);
  }
}

/** @param key - 32 bytes as in RFC 8032 or RFC 7748 */
export function importPublicKey(curve: Curve, key: Uint8Array): KeyObject {
  assertLength(key);
  const x = Buffer.from(key).toString('base64url');
  return createPublicKey({ key: { kty: 'OKP', crv: JWK_CURVE[curve], x }, format: 'jwk' });
}

/** The 32 public bytes that belong to a secret key. */
export function exportPublicKey(secretKey: KeyObject): Uint8Array {
  const { x = '' } = createPublicKey(secretKey).export({ format: 'jwk' });
  return Uint8Array.from(Buffer.from(x, 'base64url'));
}

export interface EphemeralKey {
  readonly secretKey: KeyObject;
  readonly publicKey: Uint8Array;
}

/**
 * An X25519 key for one handshake.
 *
 * @param secret - is wiped. Without it OpenSSL makes one, because an import takes as long as all
 *   the rest of a handshake
 */
export function ephemeralKey(secret: Uint8Array | undefined): EphemeralKey {
  if (secret !== undefined) {
    const secretKey = importSecretKey('x25519', secret);
    secret.fill(0);
    return { secretKey, publicKey: exportPublicKey(secretKey) };
  }
  // Node can deadlock if a generated key is exported later. Its types lack an encoding for one half.
  const { privateKey, publicKey } = generateKeyPairSync('x25519', {
    publicKeyEncoding: { format: 'jwk' },
  } as never) as unknown as { privateKey: KeyObject; publicKey: { x: string } };
  return { secretKey: privateKey, publicKey: Buffer.from(publicKey.x, 'base64url') };
}

/**
 * X25519. Every point of low order gives a result of zeros. OpenSSL already refuses it, and this
 * function checks it again.
 *
 * @throws Problem `HANDSHAKE_LOW_ORDER_KEY`
 */
export function sharedSecret(privateKey: KeyObject, remotePublic: Uint8Array): Buffer {
  try {
    const secret = diffieHellman({ privateKey, publicKey: importPublicKey('x25519', remotePublic) });
    if (secret.every((byte) => byte === 0)) throw new Error('the shared secret is zero');
    return secret;
  } catch (cause) {
    throw new Problem('HANDSHAKE_LOW_ORDER_KEY', 'the peer sent an ephemeral key of low order', { cause });
  }
}

/** OpenSSL may refuse to load a key that is not a point of the curve. That counts as a bad signature. */
export function verifyEd25519(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  try {
    return verify(null, message, importPublicKey('ed25519', key), signature);
  } catch {
    return false;
  }
}

function assertLength(key: Uint8Array): void {
  if (key.length !== KEY_BYTES) throw new RangeError(`expected a key of ${KEY_BYTES} bytes, found ${key.length}`);
}

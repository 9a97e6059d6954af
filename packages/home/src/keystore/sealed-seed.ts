/**
 * The seed of a key, encrypted so that only the key's secret scalar opens it (docs/safety.md#the-sealed-seed). Pure.
 *
 *     version (1) ‖ public key (32) ‖ seed XOR pad (32) ‖ signature (64)
 *
 * A scalar has one seed, so its pad encrypts one message and needs no nonce. The key itself signs
 * the rest. So a cosigner can tell a right sealed seed from a wrong one, although it opens neither.
 */

import { createPublicKey, hkdfSync, sign, verify } from 'node:crypto';
import { assertKnownVersion, FORMATS } from '@quorumsign/base';
import { clampedFromSecret } from '@quorumsign/frost';
import { equalBytes } from '@quorumsign/sign-state';
import { mismatch } from '../files/problems.js';
import { halfOf, privateKeyOf, publicKeyOf } from './ed25519.js';

const SEED_BYTES = 32;
const SEED_AT = 1 + 32;
const SIGNATURE_AT = SEED_AT + SEED_BYTES;
export const SEALED_SEED_BYTES: number = SIGNATURE_AT + 64;

const PAD_DOMAIN = 'quorumsign/sealed-seed/1/pad';
/** Sign bytes of a chain begin with their length or with a letter, and never with a zero byte. */
const SIGNATURE_DOMAIN = '\0quorumsign/sealed-seed/1/signature';
const ORIGIN = 'the sealed seed';

/** @param seed - 32 bytes. @returns the same bytes for the same seed. They are no secret */
export function sealSeed(seed: Uint8Array): Uint8Array {
  if (seed.length !== SEED_BYTES) throw new Error(`expected a seed of ${SEED_BYTES} bytes, found ${seed.length}`);
  const publicKey = publicKeyOf(seed);
  const clamped = halfOf(seed);
  clamped[0] = (clamped[0] ?? 0) & 248;
  clamped[31] = ((clamped[31] ?? 0) & 127) | 64;
  const body = Uint8Array.of(FORMATS.sealedSeed.version, ...publicKey, ...withPad(seed, clamped, publicKey));
  return Uint8Array.of(...body, ...sign(null, signedPart(body), privateKeyOf(seed)));
}

/**
 * @param secretScalar - the group secret: canonical, 32 bytes, little-endian
 * @returns the seed of this public key. The caller wipes it
 * @throws Problem `KEY_FILE_MISMATCH`, `NEWER_RELEASE`; FrostError `SCALAR_MALFORMED`
 */
export function openSeed(sealed: Uint8Array, secretScalar: Uint8Array, publicKey: Uint8Array): Uint8Array {
  assertKnownVersion('sealedSeed', sealed[0], ORIGIN);
  if (!isSealedSeedOf(sealed, publicKey)) throw mismatch(ORIGIN, 'it is damaged, or of another key');
  // A copy, because `slice` of a Buffer would let the caller's scalar be changed and wiped.
  const scalar = Uint8Array.from(secretScalar);
  const clamped = clampedFromSecret(scalar);
  scalar.fill(0);
  const seed = clamped && withPad(sealed.subarray(SEED_AT, SIGNATURE_AT), clamped, publicKey);
  if (seed !== undefined && equalBytes(publicKeyOf(seed), publicKey)) return seed;
  seed?.fill(0);
  throw mismatch(ORIGIN, 'this secret does not open it');
}

/** Whether this key has signed it. `sealed` may be any bytes. */
export function isSealedSeedOf(sealed: Uint8Array, publicKey: Uint8Array): boolean {
  if (sealed.length !== SEALED_SEED_BYTES || sealed[0] !== FORMATS.sealedSeed.version) return false;
  if (!equalBytes(keyOfSealedSeed(sealed), publicKey)) return false;
  const x = Buffer.from(publicKey).toString('base64url');
  const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
  return verify(null, signedPart(sealed), key, sealed.subarray(SIGNATURE_AT));
}

/** The public key that it names. Nothing is checked. */
export function keyOfSealedSeed(sealed: Uint8Array): Uint8Array {
  return sealed.subarray(1, SEED_AT);
}

/** @param clamped - the secret scalar; wiped here */
function withPad(bytes: Uint8Array, clamped: Uint8Array, publicKey: Uint8Array): Uint8Array {
  const pad = new Uint8Array(hkdfSync('sha256', clamped, publicKey, PAD_DOMAIN, SEED_BYTES));
  const result = pad.map((byte, at) => byte ^ (bytes[at] ?? 0));
  for (const secret of [pad, clamped]) secret.fill(0);
  return result;
}

function signedPart(sealed: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(SIGNATURE_DOMAIN), sealed.subarray(0, SIGNATURE_AT)]);
}

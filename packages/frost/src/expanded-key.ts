/**
 * The way back from a group secret to an Ed25519 key that other programs load.
 *
 * They clamp the scalar that they load (RFC 8032 section 5.1.5, step 2): its three lowest bits
 * become 0, bit 254 becomes 1 and bit 255 becomes 0. So only a scalar that has this form already
 * stays the same key.
 */

import { addOrder, assertScalar, SCALAR_BYTES } from './scalar.js';

/** More multiples of the order do not fit below 2^255. */
const MULTIPLES_MAX = 7;

/**
 * The clamped scalar that equals a group secret modulo the order. There is at most one.
 *
 * @param secret - canonical scalar, 32 bytes, little-endian
 * @returns 32 bytes, little-endian, secret: the caller wipes it. Undefined if there is none, as for
 *   half of all secrets that did not begin with a seed
 * @throws FrostError `SCALAR_MALFORMED`
 */
export function clampedFromSecret(secret: Uint8Array): Uint8Array | undefined {
  assertScalar(secret, 'group secret');
  const scalar = secret.slice();
  for (let multiple = 0; multiple <= MULTIPLES_MAX; multiple++) {
    if (isClamped(scalar)) return scalar;
    addOrder(scalar);
  }
  scalar.fill(0);
  return undefined;
}

function isClamped(scalar: Uint8Array): boolean {
  return ((scalar[0] ?? 0) & 7) === 0 && (scalar[SCALAR_BYTES - 1] ?? 0) >> 6 === 1;
}

/**
 * Scalars: 32 bytes little-endian, canonical, below the group order L =
 * 2^252 + 27742317777372353535851937790883648493.
 */

import { FrostError } from './errors.js';

export const SCALAR_BYTES = 32;
export const POINT_BYTES = 32;

const ORDER = Uint8Array.from([
  0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58, 0xd6, 0x9c, 0xf7, 0xa2, 0xde, 0xf9, 0xde, 0x14, 0, 0, 0, 0, 0, 0, 0,
  0, 0, 0, 0, 0, 0, 0, 0, 0x10,
]);

/**
 * Whether a scalar is below the group order. In constant time, because shares are checked with it.
 */
export function isCanonicalScalar(bytes: Uint8Array): boolean {
  if (bytes.length !== SCALAR_BYTES) return false;
  let borrow = 0;
  for (let i = 0; i < SCALAR_BYTES; i++) {
    const difference = (bytes[i] ?? 0) - (ORDER[i] ?? 0) - borrow;
    borrow = (difference >> 8) & 1;
  }
  return borrow === 1;
}

/** Adds the group order to a number of 32 bytes, which must stay below 2^256. */
function addOrder(number: Uint8Array): void {
  let carry = 0;
  for (let i = 0; i < SCALAR_BYTES; i++) {
    const sum = (number[i] ?? 0) + (ORDER[i] ?? 0) + carry;
    number[i] = sum & 0xff;
    carry = sum >> 8;
  }
}

export function isZero(bytes: Uint8Array): boolean {
  let any = 0;
  for (const byte of bytes) any |= byte;
  return any === 0;
}

/** @throws FrostError `SCALAR_MALFORMED` naming the culprit */
export function assertScalar(bytes: Uint8Array, what: string, culprit?: number): void {
  if (!isCanonicalScalar(bytes)) throw new FrostError({ code: 'SCALAR_MALFORMED', what, culprit });
}

/** A small positive integer (an identifier) as a scalar. */
export function scalarOf(integer: number): Uint8Array {
  const scalar = new Uint8Array(SCALAR_BYTES);
  for (let i = 0, rest = integer; rest > 0; i++, rest = Math.floor(rest / 256)) scalar[i] = rest % 256;
  return scalar;
}

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  let difference = a.length ^ b.length;
  for (let i = 0; i < a.length; i++) difference |= (a[i] ?? 0) ^ (b[i] ?? 0);
  return difference === 0;
}

// The way back from a group secret to an Ed25519 key that other programs load.
//
// They clamp the scalar that they load (RFC 8032 section 5.1.5, step 2): its three lowest bits
// become 0, bit 254 becomes 1 and bit 255 becomes 0. So only a scalar that has this form already
// stays the same key.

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

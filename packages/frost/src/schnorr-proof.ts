/**
 * A Schnorr signature with hash functions of its own. So it is never an Ed25519 signature, whatever
 * it says. The nonce is a hash of secret and message: the same message always gives the same proof,
 * and two messages never share a nonce.
 */

import { equal, isCanonicalScalar, isZero, POINT_BYTES, SCALAR_BYTES } from './scalar.js';
import type { Sodium } from './sodium.js';

export const PROOF_BYTES = POINT_BYTES + SCALAR_BYTES;

/** The labels that keep the hashes for one purpose apart from all others. */
export interface ProofLabels {
  readonly nonce: Uint8Array;
  readonly challenge: Uint8Array;
}

/** @returns 64 bytes: a point, then a scalar, little-endian */
export function prove(sodium: Sodium, labels: ProofLabels, secret: Uint8Array, message: Uint8Array): Uint8Array {
  const wide = sodium.sha512(labels.nonce, secret, message);
  const nonce = sodium.reduce(wide);
  const commitment = sodium.multiplyBase(nonce);
  const challenge = challengeOf(sodium, labels, [commitment, sodium.multiplyBase(secret), message]);
  const weighted = sodium.multiplyScalars(challenge, secret);
  const proof = new Uint8Array(PROOF_BYTES);
  proof.set(commitment);
  proof.set(sodium.addScalars(nonce, weighted), POINT_BYTES);
  for (const each of [wide, nonce, weighted]) each.fill(0);
  return proof;
}

/** Whether the holder of the secret behind `point` has made the proof. Never throws. */
export function isProven(
  sodium: Sodium,
  labels: ProofLabels,
  point: Uint8Array,
  message: Uint8Array,
  proof: Uint8Array,
): boolean {
  if (proof.length !== PROOF_BYTES) return false;
  const [commitment, response] = [proof.slice(0, POINT_BYTES), proof.slice(POINT_BYTES)];
  if (!isCanonicalScalar(response) || isZero(response)) return false;
  if (!sodium.isValidPoint(commitment) || !sodium.isValidPoint(point)) return false;
  const challenge = challengeOf(sodium, labels, [commitment, point, message]);
  if (isZero(challenge)) return false;
  const expected = sodium.addPoints(commitment, sodium.multiplyPoint(challenge, point));
  return equal(sodium.multiplyBase(response), expected);
}

/** Text as bytes, for a label. */
export function label(text: string): Uint8Array {
  return Uint8Array.from(text, (letter) => letter.charCodeAt(0));
}

function challengeOf(sodium: Sodium, labels: ProofLabels, parts: readonly Uint8Array[]): Uint8Array {
  return sodium.reduce(sodium.sha512(labels.challenge, ...parts));
}

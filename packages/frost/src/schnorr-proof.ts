/**
 * A Schnorr signature with hash functions of its own. So it is never an Ed25519 signature, whatever
 * it says. The nonce is a hash of secret and message: the same message always gives the same proof,
 * and two messages never share a nonce.
 */

import { ascii } from './hash.js';
import { equal, isCanonicalScalar, isZero, POINT_BYTES, SCALAR_BYTES } from './scalar.js';
import type { SigningShare } from './signing-share.js';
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

function challengeOf(sodium: Sodium, labels: ProofLabels, parts: readonly Uint8Array[]): Uint8Array {
  return sodium.reduce(sodium.sha512(labels.challenge, ...parts));
}

// A holder attests a statement with its key share. Anybody can check the attestation against the
// holder's verification share. It is never an Ed25519 signature of the group, even if one holder
// has the whole key.

const LABELS: ProofLabels = {
  nonce: ascii('quorumsign attestation nonce 1'),
  challenge: ascii('quorumsign attestation 1'),
};

/** See `Frost.attest`. */
export function attest(sodium: Sodium, share: SigningShare, statement: Uint8Array): Uint8Array {
  return share.reveal((secret) => prove(sodium, LABELS, secret, statement));
}

/** See `Frost.verifyAttestation`. */
export function verifyAttestation(
  sodium: Sodium,
  verificationShare: Uint8Array,
  statement: Uint8Array,
  attestation: Uint8Array,
): boolean {
  return isProven(sodium, LABELS, verificationShare, statement, attestation);
}

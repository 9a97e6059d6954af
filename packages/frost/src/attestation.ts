/**
 * A holder attests a statement with its key share. Anybody can check the attestation against the
 * holder's verification share. It is never an Ed25519 signature of the group, even if one holder
 * has the whole key.
 */

import { isProven, label, type ProofLabels, prove } from './schnorr-proof.js';
import type { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

const LABELS: ProofLabels = {
  nonce: label('quorumsign attestation nonce 1'),
  challenge: label('quorumsign attestation 1'),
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

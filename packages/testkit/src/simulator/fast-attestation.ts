/** Attestations over the simulator's field, by the rules of `packages/frost`. */

import type { SigningShare } from '@quorumsign/frost';
import { decodeLoosely, encode, hash, isPoint, P, same } from './fast-field.js';

export function attestFast(share: SigningShare, statement: Uint8Array): Uint8Array {
  return share.reveal((secret) => {
    const nonce = hash('attestation nonce', secret, statement);
    const commitment = encode(nonce);
    const response = (nonce + hash('attestation', commitment, secret, statement) * decodeLoosely(secret)) % P;
    return Buffer.concat([commitment, encode(response)]);
  });
}

export function verifyFastAttestation(key: Uint8Array, statement: Uint8Array, attestation: Uint8Array): boolean {
  if (attestation.length !== 64) return false;
  const [commitment, response] = [attestation.slice(0, 32), attestation.slice(32)];
  if (![commitment, response, key].every(isPoint)) return false;
  const challenge = hash('attestation', commitment, key, statement);
  return same(response, encode((decodeLoosely(commitment) + challenge * decodeLoosely(key)) % P));
}

import { createPublicKey, verify } from 'node:crypto';
import { ed25519 } from '@noble/curves/ed25519.js';
import { describe, expect, it } from 'vitest';
import { loadFrost } from '../src/index.js';

const frost = await loadFrost();
const random = (length: number) => crypto.getRandomValues(new Uint8Array(length));
const statement = new TextEncoder().encode('epoch 1 is closed');

function dealt(threshold: number, identifiers: readonly number[]) {
  return frost.deal({ secret: frost.randomSecret(random), threshold, identifiers, epoch: 1, random });
}

describe('an attestation', () => {
  const { group, shares } = dealt(2, [1, 2, 3]);
  const [first, second] = shares;
  if (first === undefined || second === undefined) throw new Error('no shares');
  const keyOf = (identifier: number) => group.verificationShares.get(identifier) ?? new Uint8Array();

  it('is checked with the verification share of its holder, and with no other', () => {
    const attestation = frost.attest(first, statement);
    expect(frost.verifyAttestation(keyOf(1), statement, attestation)).toBe(true);
    expect(frost.verifyAttestation(keyOf(2), statement, attestation)).toBe(false);
    expect(frost.verifyAttestation(group.groupKey, statement, attestation)).toBe(false);
  });

  it('is refused if any bit of it or of the statement is another', () => {
    const attestation = frost.attest(first, statement);
    for (let bit = 0; bit < attestation.length * 8; bit++) {
      const altered = attestation.slice();
      altered[bit >> 3] = (altered[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(frost.verifyAttestation(keyOf(1), statement, altered), `bit ${bit}`).toBe(false);
    }
    expect(frost.verifyAttestation(keyOf(1), statement.slice(1), attestation)).toBe(false);
    for (const length of [0, 63, 65]) {
      expect(frost.verifyAttestation(keyOf(1), statement, new Uint8Array(length))).toBe(false);
    }
  });

  it('is the same for the same statement, and has another nonce for another', () => {
    const [once, again] = [frost.attest(first, statement), frost.attest(first, statement)];
    expect(once).toEqual(again);
    const other = frost.attest(first, statement.slice(1));
    expect(other.slice(0, 32)).not.toEqual(once.slice(0, 32));
    expect(frost.attest(second, statement).slice(0, 32)).not.toEqual(once.slice(0, 32));
  });

  it('of a holder that has the whole key is no signature of the group', () => {
    const alone = dealt(1, [1]);
    const [share] = alone.shares;
    if (share === undefined) throw new Error('no share');
    const attestation = frost.attest(share, statement);
    expect(frost.verifyAttestation(alone.group.groupKey, statement, attestation)).toBe(true);
    const prefix = Buffer.from('302a300506032b6570032100', 'hex');
    const der = Buffer.concat([prefix, alone.group.groupKey]);
    const key = createPublicKey({ key: der, format: 'der', type: 'spki' });
    expect(verify(null, statement, key, attestation)).toBe(false);
    expect(ed25519.verify(attestation, statement, alone.group.groupKey)).toBe(false);
  });
});

/**
 * Which old members agree to end their epoch with a change. Each attests it with its old share, for
 * one change in an epoch. So t of them never agree with two changes, whatever a lying leader has
 * put into their logs. Nobody closes the epoch before.
 */

import type { Frost, SigningShare } from '@quorumsign/frost';
import type { Agreement, EpochChange, EpochMember } from '../../gen/cosigner/cosigner.js';
import { badInput } from '../../signing/errors.js';
import type { NamedChange } from '../planning/epoch-change.js';

interface AgreementDeps {
  readonly frost: Frost;
  sha256(bytes: Uint8Array): Uint8Array;
}

/** @param share - the member's share of the change's first chain in the old epoch */
export function makeAgreement(
  { idBytes }: NamedChange,
  member: number,
  share: SigningShare,
  { frost, sha256 }: AgreementDeps,
): Agreement {
  return { member, attestation: frost.attest(share, sha256(idBytes)) };
}

/** An old member, and the key by which its attestations are checked. */
export function oldMember(
  { fromMembers, chains }: EpochChange,
  identifier: number,
): { readonly member: EpochMember; readonly key: Uint8Array } | undefined {
  const at = fromMembers.findIndex((each) => each.identifier === identifier);
  const [member, key] = [fromMembers[at], chains[0]?.verificationShares[at]];
  return member && key && { member, key };
}

export class Agreements {
  readonly #named: NamedChange;
  readonly #deps: AgreementDeps;
  readonly #all = new Map<number, Agreement>();

  constructor(named: NamedChange, deps: AgreementDeps, restored: readonly Agreement[] = []) {
    this.#named = named;
    this.#deps = deps;
    for (const agreement of restored) this.add(agreement);
  }

  get size(): number {
    return this.#all.size;
  }

  /** As they are passed on. */
  get all(): Agreement[] {
    return [...this.#all.values()];
  }

  has(member: number): boolean {
    return this.#all.has(member);
  }

  get areEnough(): boolean {
    return this.size >= this.#named.change.fromThreshold;
  }

  /** @throws Problem `AGREEMENT_REFUSED` */
  add(agreement: Agreement): void {
    const { member, attestation } = agreement;
    if (this.#all.has(member)) return;
    const { change, idBytes } = this.#named;
    const key = oldMember(change, member)?.key;
    const { frost, sha256 } = this.#deps;
    if (key === undefined || !frost.verifyAttestation(key, sha256(idBytes), attestation)) {
      const problem = `expected member ${member} of the old epoch to have attested it, found another attestation`;
      throw badInput('AGREEMENT_REFUSED', problem);
    }
    this.#all.set(member, agreement);
  }
}

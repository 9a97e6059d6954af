/** Holds one member's own contribution to the key, and collects the contributions of the others. */

import type { DealtContribution, KeyGenerationPlan } from '@quorumsign/frost';
import type { KeyContribution } from '../gen/cosigner/key-generation.js';
import { type RunPlan, transcriptOf } from './run-plan.js';
import type { GeneratedKey, KeyGenerationDeps } from './types.js';

export class Contributions {
  readonly #plan: RunPlan;
  readonly #frost: KeyGenerationDeps['frost'];
  readonly #generation: KeyGenerationPlan;
  readonly #holder: number;
  readonly #own: ReturnType<KeyGenerationDeps['frost']['contributeToKey']>;
  /**
   * The contributions so far, by the sender's identifier. Each contains the sub-share for this
   * member.
   */
  readonly #given = new Map<number, DealtContribution>();

  /** @param holder - the identifier of this member */
  constructor(plan: RunPlan, holder: number, { frost, randomBytes }: Pick<KeyGenerationDeps, 'frost' | 'randomBytes'>) {
    const { epoch, threshold, context, members } = plan;
    this.#plan = plan;
    this.#frost = frost;
    this.#holder = holder;
    this.#generation = { epoch, threshold, context, identifiers: members.map(({ identifier }) => identifier) };
    this.#own = frost.contributeToKey(this.#generation, randomBytes);
    this.#given.set(holder, this.for(holder));
  }

  /**
   * Returns this member's contribution for one receiver. Only that receiver may see the sub-share
   * in it.
   */
  for(identifier: number): KeyContribution {
    const { contribution, subShares } = this.#own;
    const subShare = subShares.get(identifier) ?? new Uint8Array();
    return { commitments: [...contribution.commitments], proof: contribution.proof, subShare: subShare.slice() };
  }

  /**
   * Checks and keeps a member's first contribution, and ignores later ones.
   *
   * @throws FrostError `CONTRIBUTION_INVALID`
   */
  take(identifier: number, given: DealtContribution): void {
    if (this.#given.has(identifier)) return;
    this.#frost.checkKeyContribution(this.#generation, identifier, this.#holder, given);
    this.#given.set(identifier, given);
  }

  has(identifier: number): boolean {
    return this.#given.has(identifier);
  }

  get isComplete(): boolean {
    return this.#given.size === this.#plan.members.length;
  }

  /**
   * Computes this member's share.
   *
   * @throws FrostError if the contributions add up to an invalid key or share
   */
  combine(sha256: KeyGenerationDeps['sha256']): GeneratedKey {
    const made = this.#frost.combineKeyContributions(this.#generation, this.#holder, this.#given);
    return { ...made, chainId: this.#plan.chainId, transcript: transcriptOf(this.#plan, this.#given, sha256) };
  }

  /** Overwrites the secret sub-shares with zeros. Call it when the run has ended. */
  wipe(): void {
    for (const subShare of this.#own.subShares.values()) subShare.fill(0);
    for (const { subShare } of this.#given.values()) subShare.fill(0);
  }
}

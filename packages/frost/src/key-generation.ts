/**
 * All members make a key together, and nobody ever has it whole (Pedersen 1991, with a proof of
 * possession: the inner part of COCKTAIL-DKG, https://c2sp.org/cocktail-dkg).
 *
 * Each member draws a polynomial of degree t − 1. It gives every member the commitments to it, and
 * its value for that member alone. The key is the sum of all polynomials at zero. A share is the
 * sum of the values that its holder was given. One honest member is enough to make the key random.
 *
 * The caller must make sure of the rest:
 *
 * - Sub-shares stay secret on their way.
 * - No other generation has the same context.
 * - All members received the same commitments and proofs, before anybody uses the key.
 */

import { concatBytes } from '@noble/curves/utils.js';
import { evaluateSecret, randomSecret } from './dealer.js';
import { addUp, commitmentsProblem, type Dealt, subShareProblem } from './dealt.js';
import { FrostError } from './errors.js';
import { assertIdentifiers, type GroupPublic } from './group.js';
import { ascii } from './hash.js';
import type { RandomBytes } from './nonce-pair.js';
import { isProven, type ProofLabels, prove } from './schnorr-proof.js';
import type { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

/**
 * For the proof that a member knows the secret behind its first commitment. Without it, the last
 * member could choose its commitment from those of all others, and know the whole key.
 */
const POSSESSION: ProofLabels = {
  nonce: ascii('COCKTAIL-DKG-Ed25519-SHA512-NONCE'),
  challenge: ascii('COCKTAIL-DKG-Ed25519-SHA512-H7'),
};

export interface KeyGenerationPlan extends Pick<GroupPublic, 'epoch' | 'threshold' | 'identifiers'> {
  /** Names this generation and no other, and also who each member is. */
  readonly context: Uint8Array;
}

/** What a member shows to all others. */
export interface KeyContribution {
  /** C_0 to C_(t−1), 32 bytes each. */
  readonly commitments: readonly Uint8Array[];
  /** That the member knows the secret behind C_0; 64 bytes. */
  readonly proof: Uint8Array;
}

/** The same, with the sub-share for one holder. */
export type DealtContribution = KeyContribution & Dealt;

/** The operations of a key generation, on one loaded arithmetic. */
export interface KeyGenerator {
  /**
   * Draws this member's part of the key.
   *
   * @returns `subShares` by holder, 32 bytes each. They are secret: the caller sends each to its
   *   holder alone, and wipes them
   * @throws FrostError `GROUP_INVALID`
   */
  contributeToKey(
    plan: KeyGenerationPlan,
    random: RandomBytes,
  ): { contribution: KeyContribution; subShares: ReadonlyMap<number, Uint8Array> };
  /**
   * Checks what a member contributed and gave to a holder.
   *
   * @throws FrostError `CONTRIBUTION_INVALID` names the member
   */
  checkKeyContribution(plan: KeyGenerationPlan, member: number, holder: number, given: DealtContribution): void;
  /**
   * Computes the group and the holder's share, from the contributions of all members, this one
   * included. Checks each again, and the result.
   *
   * @throws FrostError as `checkKeyContribution`, also for a member that contributed nothing;
   *   `SCALAR_MALFORMED` or `POINT_MALFORMED` if a sum is zero. Then each contribution is valid,
   *   but members chose theirs after they had seen others
   */
  combineKeyContributions(
    plan: KeyGenerationPlan,
    holder: number,
    given: ReadonlyMap<number, DealtContribution>,
  ): { group: GroupPublic; share: SigningShare };
}

export function keyGenerator(sodium: Sodium): KeyGenerator {
  return {
    contributeToKey: (plan, random) => contribute(sodium, plan, random),
    checkKeyContribution: (plan, member, holder, given) => check(sodium, plan, { member, holder }, given),
    combineKeyContributions: (plan, holder, given) => combine(sodium, plan, holder, given),
  };
}

function contribute(sodium: Sodium, plan: KeyGenerationPlan, random: RandomBytes) {
  const { identifiers, threshold } = plan;
  assertIdentifiers(identifiers, threshold);
  const coefficients = Array.from({ length: threshold }, () => randomSecret(sodium, random));
  const commitments = coefficients.map((coefficient) => sodium.multiplyBase(coefficient));
  const proof = prove(sodium, POSSESSION, coefficients[0] ?? new Uint8Array(), proven(plan, commitments));
  const subShares = new Map(identifiers.map((each) => [each, evaluateSecret(sodium, coefficients, each)]));
  for (const coefficient of coefficients) coefficient.fill(0);
  return { contribution: { commitments, proof }, subShares };
}

function check(
  sodium: Sodium,
  plan: KeyGenerationPlan,
  { member, holder }: { readonly member: number; readonly holder: number },
  given: DealtContribution,
): void {
  const { commitments, proof } = given;
  const refuse = (problem: string | undefined) => {
    if (problem !== undefined) throw new FrostError({ code: 'CONTRIBUTION_INVALID', problem, culprit: member });
  };
  refuse(commitmentsProblem(sodium, plan.threshold, commitments));
  if (!isProven(sodium, POSSESSION, commitments[0] ?? new Uint8Array(), proven(plan, commitments), proof))
    refuse('expected a proof that it knows the secret of commitment 0, found none or one of another generation');
  refuse(subShareProblem(sodium, given, holder));
}

function combine(
  sodium: Sodium,
  plan: KeyGenerationPlan,
  holder: number,
  given: ReadonlyMap<number, DealtContribution>,
) {
  const { epoch, threshold, identifiers } = plan;
  assertIdentifiers(identifiers, threshold);
  const all = identifiers.map((member) => {
    const dealt = given.get(member);
    if (dealt === undefined)
      throw new FrostError({ code: 'CONTRIBUTION_INVALID', problem: 'expected one, found none', culprit: member });
    check(sodium, plan, { member, holder }, dealt);
    return dealt;
  });
  return addUp(sodium, { epoch, threshold, identifiers, groupKey: undefined }, holder, all);
}

/** What the proof of possession is for: context ‖ C_0 ‖ … ‖ C_(t−1). */
function proven({ context }: KeyGenerationPlan, commitments: readonly Uint8Array[]): Uint8Array {
  return concatBytes(context, ...commitments);
}

/**
 * Resharing: holders of the old key share set deal the same key to the holders of the new one. The
 * new holders may be others, more or fewer, with another threshold (Desmedt and Jajodia 1997; the
 * checks of Wong, Wang and Wing 2002).
 *
 * Dealer i of the set H deals a polynomial g_i of degree t' − 1 with g_i(0) = λ_i^H s_i. A new
 * share is the sum of the sub-shares that its holder was given. The secret is the sum of the
 * g_i(0), and is never in one place. Each deal is checked alone. Its first commitment must be λ_i^H
 * Y_i, which the old group gives. Its sub-share must lie on its polynomial. So a dealer that deals
 * anything else is named.
 *
 * The other coefficients are not random. Each is a hash of everything that defines the ceremony,
 * keyed with the dealer's share. So a dealer that crashed makes the same deals again, and no secret
 * of a ceremony is ever stored. It also cannot give two holders different polynomials by accident.
 * An attacker who later learns a dealer's old share also learns its polynomial. But to learn a new
 * share, the attacker needs the old shares of all dealers. Those are at least t shares, and t
 * shares are the key.
 *
 * The caller must make sure of the rest:
 *
 * - Sub-shares stay secret on their way.
 * - No other ceremony has the same context.
 * - All new holders received the same commitments. A dealer that lies can give each holder a
 *   different polynomial.
 * - Old shares are erased, because t of them remain the key.
 */

import { evaluateSecret } from './dealer.js';
import { addUp, commitmentsProblem, subShareProblem } from './dealt.js';
import { FrostError } from './errors.js';
import { checkGroup, checkShare, type GroupPublic } from './group.js';
import { ascii } from './hash.js';
import { lagrangeCoefficient } from './lagrange.js';
import {
  assertDealer,
  assertNewHolder,
  assertResharingPlan,
  everyDeal,
  type ResharingDeal,
  type ResharingPlan,
} from './resharing-plan.js';
import { equal, scalarOf } from './scalar.js';
import type { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

/**
 * Keeps this hash apart from every other hash of a share. Those of nonces begin with FROST's
 * context string.
 */
const LABEL = ascii('quorumsign resharing 1');

/** See `Frost.dealResharing`. */
export function dealResharing(
  sodium: Sodium,
  plan: ResharingPlan,
  share: SigningShare,
  context: Uint8Array,
): Map<number, ResharingDeal> {
  assertResharingPlan(plan);
  assertDealer(plan, share.identifier);
  checkGroup(sodium, plan.group);
  checkShare(sodium, share, plan.group);
  const coefficients = coefficientsOf(sodium, plan, share, context);
  try {
    const commitments = coefficients.map((coefficient) => sodium.multiplyBase(coefficient));
    return new Map(
      plan.identifiers.map((holder) => [
        holder,
        { commitments, subShare: evaluateSecret(sodium, coefficients, holder) },
      ]),
    );
  } finally {
    for (const coefficient of coefficients) coefficient.fill(0);
  }
}

/** See `Frost.checkResharingDeal`. */
export function checkResharingDeal(
  sodium: Sodium,
  of: { readonly plan: ResharingPlan; readonly dealer: number; readonly holder: number },
  deal: ResharingDeal,
): void {
  const { plan, dealer, holder } = of;
  const { commitments } = deal;
  assertResharingPlan(plan);
  assertNewHolder(plan, holder);
  assertDealer(plan, dealer);
  const refuse = (problem: string | undefined) => {
    if (problem !== undefined) throw new FrostError({ code: 'DEAL_INVALID', problem, culprit: dealer });
  };
  refuse(commitmentsProblem(sodium, plan.threshold, commitments));
  if (!equal(weightedShare(sodium, plan, dealer), commitments[0] ?? new Uint8Array()))
    refuse('expected commitment 0 to be that of its share by its weight, found another');
  refuse(subShareProblem(sodium, deal, holder));
}

/** See `Frost.combineResharing`. */
export function combineResharing(
  sodium: Sodium,
  plan: ResharingPlan,
  holder: number,
  deals: ReadonlyMap<number, ResharingDeal>,
): { group: GroupPublic; share: SigningShare } {
  assertResharingPlan(plan);
  assertNewHolder(plan, holder);
  checkGroup(sodium, plan.group);
  const all = everyDeal(plan, deals);
  for (const { dealer, deal } of all) checkResharingDeal(sodium, { plan, dealer, holder }, deal);
  const { group, identifiers, threshold } = plan;
  const next = { epoch: group.epoch + 1, threshold, identifiers, groupKey: group.groupKey };
  return addUp(
    sodium,
    next,
    holder,
    all.map(({ deal }) => deal),
  );
}

/** The dealer's polynomial, lowest coefficient first. It is secret, and the caller wipes it. */
function coefficientsOf(sodium: Sodium, plan: ResharingPlan, share: SigningShare, context: Uint8Array): Uint8Array[] {
  const weight = lagrangeCoefficient(sodium, plan.dealers, share.identifier);
  return share.reveal((secret) =>
    Array.from({ length: plan.threshold }, (_, power) => {
      if (power === 0) return sodium.multiplyScalars(weight, secret);
      const wide = sodium.sha512(LABEL, secret, digestOf(sodium, plan, context, power));
      const coefficient = sodium.reduce(wide);
      wide.fill(0);
      return coefficient;
    }),
  );
}

/**
 * Digest of everything that defines the ceremony, and of the power of x. Each list and string has
 * its length before it, so different inputs never give the same bytes.
 */
function digestOf(sodium: Sodium, plan: ResharingPlan, context: Uint8Array, power: number): Uint8Array {
  const { group, dealers, identifiers, threshold } = plan;
  const lists: readonly (readonly Uint8Array[])[] = [
    [context],
    [scalarOf(group.epoch)],
    [group.groupKey],
    group.commitments,
    dealers.map(scalarOf),
    identifiers.map(scalarOf),
    [scalarOf(threshold)],
    [scalarOf(power)],
  ];
  const framed = lists.map((list) => [scalarOf(list.length), ...list.flatMap((each) => [scalarOf(each.length), each])]);
  return sodium.sha512(...framed.flat());
}

/** λ_i^H Y_i. */
function weightedShare(sodium: Sodium, { group, dealers }: ResharingPlan, dealer: number): Uint8Array {
  const verificationShare = group.verificationShares.get(dealer);
  if (verificationShare === undefined || !sodium.isValidPoint(verificationShare))
    throw new FrostError({ code: 'POINT_MALFORMED', what: 'verification share', culprit: dealer });
  return sodium.multiplyPoint(lagrangeCoefficient(sodium, dealers, dealer), verificationShare);
}

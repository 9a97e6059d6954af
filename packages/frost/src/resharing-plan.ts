/** The plan of a resharing, the deals in it, and the checks of both that need no arithmetic. */

import type { Dealt } from './dealt.js';
import { FrostError } from './errors.js';
import { assertIdentifiers, type GroupPublic } from './group.js';

/** The old and the new key share set of a resharing. All who take part must have the same plan. */
export interface ResharingPlan {
  /** The old key share set. */
  readonly group: GroupPublic;
  /** The old holders that deal, ascending; at least as many as the old threshold. */
  readonly dealers: readonly number[];
  /**
   * The new holders, ascending, 1 to 65,535. They may be old holders or others. The new epoch is
   * the old one plus 1.
   */
  readonly identifiers: readonly number[];
  /** The new threshold. */
  readonly threshold: number;
}

/** What dealer i gives one new holder: C_i0 to C_i(t'−1), the same for every holder, and g_i(holder). */
export type ResharingDeal = Dealt;

/**
 * @throws FrostError `SIGNER_SET_INVALID` for wrong dealers, `GROUP_INVALID` for a wrong new key
 *   share set
 */
export function assertResharingPlan(plan: ResharingPlan): void {
  const { group, dealers, identifiers, threshold } = plan;
  assertIdentifiers(identifiers, threshold);
  if (group.epoch < 0 || !Number.isSafeInteger(group.epoch + 1)) {
    throw new FrostError({ code: 'GROUP_INVALID', problem: `expected an epoch with a next one, found ${group.epoch}` });
  }
  if (!dealers.every((each, at) => at === 0 || each > (dealers[at - 1] ?? 0))) {
    throw new FrostError({ code: 'SIGNER_SET_INVALID', problem: 'expected ascending dealers, each once' });
  }
  const stranger = dealers.find((dealer) => !group.identifiers.includes(dealer));
  if (stranger !== undefined) {
    throw new FrostError({ code: 'SIGNER_SET_INVALID', problem: `dealer ${stranger} is not in the group` });
  }
  if (dealers.length < group.threshold) {
    const problem = `expected at least ${group.threshold} dealers, found ${dealers.length}`;
    throw new FrostError({ code: 'SIGNER_SET_INVALID', problem });
  }
}

/** @throws FrostError `GROUP_INVALID` */
export function assertNewHolder(plan: ResharingPlan, holder: number): void {
  if (plan.identifiers.includes(holder)) return;
  throw new FrostError({ code: 'GROUP_INVALID', problem: `holder ${holder} is not in the sharing that begins` });
}

/** @throws FrostError `DEAL_INVALID` */
export function assertDealer(plan: ResharingPlan, dealer: number): void {
  if (plan.dealers.includes(dealer)) return;
  throw new FrostError({
    code: 'DEAL_INVALID',
    problem: 'expected a dealer of the plan, found another',
    culprit: dealer,
  });
}

/**
 * The deals in the order of the plan's dealers. There must be a deal from each dealer and from
 * nobody else, because λ depends on the set of dealers.
 *
 * @throws FrostError `DEAL_INVALID` names a dealer that is not in the plan, or one that dealt
 *   nothing
 */
export function everyDeal(
  plan: ResharingPlan,
  deals: ReadonlyMap<number, ResharingDeal>,
): { readonly dealer: number; readonly deal: ResharingDeal }[] {
  for (const dealer of deals.keys()) assertDealer(plan, dealer);
  return plan.dealers.map((dealer) => {
    const deal = deals.get(dealer);
    if (deal === undefined)
      throw new FrostError({ code: 'DEAL_INVALID', problem: 'expected one, found none', culprit: dealer });
    return { dealer, deal };
  });
}

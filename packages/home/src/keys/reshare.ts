/** The resharing of a change of epoch, with all dealers and holders in one process. */

import type { Frost, GroupPublic, RandomBytes, ResharingDeal, ResharingPlan, SigningShare } from '@quorumsign/frost';

const CONTEXT_BYTES = 32;

/** @param shares - of different holders. @returns one for each of `identifiers`. @throws FrostError */
export function reshare(
  wanted: Omit<ResharingPlan, 'dealers'>,
  shares: readonly SigningShare[],
  { frost, randomBytes }: { readonly frost: Frost; readonly randomBytes: RandomBytes },
): { group: GroupPublic; share: SigningShare }[] {
  const plan = { ...wanted, dealers: shares.map(({ identifier }) => identifier).sort((a, b) => a - b) };
  const unique = randomBytes(CONTEXT_BYTES);
  const deals = new Map<number, ReadonlyMap<number, ResharingDeal>>();
  try {
    for (const share of shares) deals.set(share.identifier, frost.dealResharing(plan, share, unique));
    return plan.identifiers.map((holder) => {
      const own = [...deals].flatMap(([dealer, each]) => {
        const deal = each.get(holder);
        return deal === undefined ? [] : [[dealer, deal] as const];
      });
      return frost.combineResharing(plan, holder, new Map(own));
    });
  } finally {
    for (const each of deals.values()) for (const { subShare } of each.values()) subShare.fill(0);
  }
}

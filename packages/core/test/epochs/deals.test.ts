import { describe, expect, it } from 'vitest';
import { combineDeals, makeDeals, verifyDeal } from '../../src/epochs/ceremony/deals.js';
import type { Deal } from '../../src/gen/cosigner/cosigner.js';
import { frost, group, named, shares } from './a-change.js';
import { whole } from './slices.js';

/** What dealer 1 or 2 gives the new member 4. */
function dealOf(dealer: 1 | 2): Deal {
  const deal = whole(makeDeals(named, frost, () => shares[dealer - 1])).get(4);
  if (deal === undefined) throw new Error('no deal');
  return deal;
}

const verified = (deal: Deal, dealer = 1) => whole(verifyDeal(named, deal, { dealer, member: 4 }, frost));

describe('deals', () => {
  it('of all dealers make shares of the same key', () => {
    const deals = new Map([1, 2].map((dealer) => [dealer, verified(dealOf(dealer as 1 | 2), dealer)]));
    const shareSet = whole(combineDeals(named, 4, deals, frost));
    expect(shareSet.chains[0]?.group.groupKey).toEqual(group.groupKey);
    expect(shareSet.epoch).toEqual({ number: 2, name: named.id.slice(0, 16) });
  });

  it('made again after a crash are the same', () => {
    expect(dealOf(1)).toEqual(dealOf(1));
  });

  const bad: [string, (deal: Deal) => void, RegExp][] = [
    ['with another sub-share', (deal) => deal.chains[0]?.subShare.set([1], 3), /DEAL_INVALID/],
    ['without a chain', (deal) => deal.chains.splice(0), /expected 1 chains, found 0/],
    ['of another chain', (deal) => Object.assign(deal.chains[0] ?? {}, { chainId: 'other' }), /expected chain chain-1/],
  ];
  for (const [name, spoil, reason] of bad) {
    it(`${name} are refused`, () => {
      const deal = dealOf(1);
      spoil(deal);
      expect(() => verified(deal)).toThrow(reason);
    });
  }
});

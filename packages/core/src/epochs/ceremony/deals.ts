/**
 * Deals: what a dealer gives each new member, and the key share set that a member makes of them.
 */

import type { Problem } from '@quorumsign/base';
import type { Frost, ResharingDeal, SigningShare } from '@quorumsign/frost';
import type { ChainDeal, Deal, ResharedChain } from '../../gen/cosigner/cosigner.js';
import { concat } from '../../signing/bytes.js';
import { badInput, isFrostErrorByPeer, readFromPeer } from '../../signing/errors.js';
import type { KeyShareSet, SharedChain } from '../../signing/types.js';
import { byChainId, epochOf, type NamedChange, resharingPlan } from '../planning/epoch-change.js';
import { forEachKey, type Slices } from './sliced.js';

/** A sealed seed has 129 bytes. A dealer must not fill the memory with longer ones. */
const SEALED_SEED_BYTES_MAX = 256;

/** The verified deal of one dealer, by chain. A sealed seed is checked only when it is stored. */
export type VerifiedDeal = ReadonlyMap<string, ResharingDeal & Pick<ChainDeal, 'sealedSeed'>>;

/** The key share set that a member has made of its deals. */
export interface DealtShareSet extends KeyShareSet {
  /** `sealedSeeds` has what each dealer has sent, right or wrong. */
  readonly chains: readonly (SharedChain & { readonly sealedSeeds?: readonly Uint8Array[] })[];
}

/** Where a dealer finds the sealed seeds that it passes on. */
export interface SealedSeeds {
  readonly sealedSeedOf?: ((groupKey: Uint8Array) => Uint8Array | undefined) | undefined;
}

/**
 * @param share - the dealer's share of a chain in the old epoch
 * @returns by the new member's identifier
 * @throws Error if this cosigner does not have the shares of the old epoch
 */
export function* makeDeals(
  { change, id }: NamedChange,
  frost: Frost,
  share: (chainId: string) => SigningShare | undefined,
  { sealedSeedOf }: SealedSeeds = {},
): Slices<Map<number, Deal>> {
  const deals = new Map(change.members.map(({ identifier }) => [identifier, { chains: [] as ChainDeal[] }]));
  yield* forEachKey(change.chains, (chain) => {
    const { chainId } = chain;
    const [groupKey] = chain.commitments;
    const sealedSeed = groupKey && sealedSeedOf?.(groupKey);
    const own = share(chainId);
    if (own === undefined) throw new Error(`expected this cosigner's share of ${chainId} in the old epoch, found none`);
    for (const [identifier, deal] of frost.dealResharing(resharingPlan(change, chain), own, contextOf(id, chain)))
      deals
        .get(identifier)
        ?.chains.push({ chainId, sealedSeed, commitments: [...deal.commitments], subShare: deal.subShare });
  });
  return deals;
}

/**
 * Verifies what a dealer has sent.
 *
 * @throws Problem `DEAL_REFUSED`
 */
export function* verifyDeal(
  { change }: NamedChange,
  deal: Deal,
  { dealer, member }: { readonly dealer: number; readonly member: number },
  frost: Frost,
): Slices<VerifiedDeal> {
  const verified = new Map<string, Omit<ChainDeal, 'chainId'>>();
  if (deal.chains.length !== change.chains.length)
    throw refused(`expected ${change.chains.length} chains, found ${deal.chains.length}`);
  const dealt = byChainId(deal.chains);
  yield* forEachKey(change.chains, (chain) => {
    const { chainId } = chain;
    const found = dealt.get(chainId);
    if (found === undefined) throw refused(`expected chain ${chainId}, found none`);
    const { commitments, subShare } = found;
    readFromPeer('DEAL_REFUSED', isFrostErrorByPeer, () =>
      frost.checkResharingDeal(resharingPlan(change, chain), dealer, member, { commitments, subShare }),
    );
    const sealedSeed = found.sealedSeed && Uint8Array.from(found.sealedSeed.subarray(0, SEALED_SEED_BYTES_MAX));
    verified.set(chainId, { commitments, subShare, sealedSeed });
  });
  return verified;
}

/**
 * Makes the key share set of the next epoch, as one member has it.
 *
 * @param deals - by the dealer's identifier
 * @throws FrostError
 */
export function* combineDeals(
  { change, id }: NamedChange,
  member: number,
  deals: ReadonlyMap<number, VerifiedDeal>,
  frost: Frost,
): Slices<DealtShareSet> {
  const { members, threshold, chains } = change;
  return {
    epoch: epochOf(change, id),
    members,
    threshold,
    chains: yield* forEachKey(chains, (chain) => {
      const { chainId } = chain;
      const ofChain = new Map<number, ResharingDeal>();
      for (const [dealer, each] of deals) {
        const deal = each.get(chainId);
        if (deal !== undefined) ofChain.set(dealer, deal);
      }
      const sealedSeeds = [...deals.values()].flatMap((each) => each.get(chainId)?.sealedSeed ?? []);
      return { chainId, sealedSeeds, ...frost.combineResharing(resharingPlan(change, chain), member, ofChain) };
    }),
  };
}

/** Binds a dealer's polynomial to the change and the chain. */
function contextOf(id: string, { chainId }: ResharedChain): Uint8Array {
  return concat(new TextEncoder().encode(`${id} `), new TextEncoder().encode(chainId));
}

function refused(problem: string): Problem {
  return badInput('DEAL_REFUSED', problem);
}

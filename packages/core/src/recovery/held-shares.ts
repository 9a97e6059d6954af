/** Which shares the homes have in common, and which of them a recovery can use. */

import { isNextKeyId, nextKeyId } from '@quorumsign/sign-state';
import { NOTHING } from '../signing/bytes.js';
import type { Epoch } from '../signing/epoch.js';
import { distinct } from './lists.js';
import type { HeldEpoch, PlannedShares, RecoveryDraft } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, KnownKey, KnownShares } from './types.js';

interface Holder {
  readonly home: HomeKnowledge;
  /** The folder of the epoch, and those that earlier recoveries have copied from it. */
  readonly folders: readonly KnownShares[];
}

/** The shares of one epoch. A recovery begins a new epoch, and keeps the shares. */
export interface HeldShares extends KnownEpoch {
  readonly holders: readonly Holder[];
}

export interface UsableShares extends KnownEpoch, Pick<RecoveryDraft, 'leftOut'> {
  readonly chains: readonly (KnownKey & { readonly holders: readonly string[] })[];
  /** One for each home that takes part. */
  readonly shares: readonly PlannedShares[];
}

/** A chain that gets a height. Its votes may be of either key. */
export interface SignedChain extends KnownKey {
  readonly holders: readonly string[];
  readonly nextKey: Uint8Array | undefined;
}

/** A next key is recovered with its chain, and has no height of its own. */
export function signedChains({ chains }: UsableShares): SignedChain[] {
  return chains
    .filter(({ chainId }) => !isNextKeyId(chainId))
    .map((chain) => ({ ...chain, nextKey: chains.find(({ chainId }) => chainId === nextKeyId(chain.chainId))?.key }));
}

/** How operators name an epoch: as its folder in `shares/`; the first one: 1. */
export function epochLabel({ number, name }: Epoch): string {
  return name === '' ? `${number}` : `${number}-${name}`;
}

/** Homes that describe an epoch differently have nothing in common. */
export function descriptionOf({ epoch, threshold, members }: KnownEpoch): string {
  return JSON.stringify([epochLabel(epoch), threshold, members.map(({ name, identifier }) => [name, identifier])]);
}

export function foldersOf({ shareSets }: HomeKnowledge): KnownShares[] {
  return shareSets.filter(({ chains }) => chains.length > 0);
}

/** In the order of their epochs. */
export function heldShares(homes: readonly HomeKnowledge[]): HeldShares[] {
  const present = new Set(homes.flatMap(foldersOf).map(({ epoch }) => epochLabel(epoch)));
  const all = homes.flatMap((home) =>
    foldersOf(home).map((folder) => {
      const { threshold, members, recoveredFrom: [source] = [] } = folder;
      const epoch = source !== undefined && present.has(epochLabel(source)) ? source : folder.epoch;
      return { home, folder, of: { epoch, threshold, members } };
    }),
  );
  return [...Map.groupBy(all, ({ of }) => descriptionOf(of)).values()]
    .flatMap((same) => {
      const holders = distinct(same.map(({ home }) => home)).map((home) => ({
        home,
        folders: same.flatMap((each) => (each.home === home ? each.folder : [])),
      }));
      return same[0] === undefined ? [] : { ...same[0].of, holders };
    })
    .sort((a, b) => a.epoch.number - b.epoch.number);
}

export function heldEpoch({ epoch, threshold, holders }: HeldShares): HeldEpoch {
  return { epoch, label: epochLabel(epoch), threshold, holders: holders.map(({ home }) => home.cosigner) };
}

/** @param wanted - beginning of a label. @returns nothing unless that names one epoch */
export function sharesNamed(all: readonly HeldShares[], wanted: string): HeldShares[] {
  const exact = all.filter(({ epoch }) => epochLabel(epoch) === wanted);
  const found = exact.length > 0 ? exact : all.filter(({ epoch }) => epochLabel(epoch).startsWith(wanted));
  return distinct(found, ({ epoch }) => epochLabel(epoch)).length === 1 ? found : [];
}

/**
 * The best first: the latest epoch, unless its change was withdrawn. A recovered epoch that has
 * taken part makes its shares as late as it is itself.
 */
export function latestFirst(all: readonly HeldShares[], homes: readonly HomeKnowledge[]): HeldShares[] {
  const stores = homes.flatMap((home) => home.stores);
  const begun = new Set(stores.flatMap((each) => (each.admission === 'admitted' ? epochLabel(each.epoch) : [])));
  const changes = stores.flatMap((each) => each.changes);
  const rankOf = ({ epoch, holders }: HeldShares): number => {
    const epochs = holders.flatMap(({ folders }) => folders.map((folder) => folder.epoch));
    const numbers = epochs.flatMap((each) => (begun.has(epochLabel(each)) ? each.number : []));
    if (numbers.length > 0) return Math.max(...numbers);
    const toIt = changes.filter(({ to }) => epochLabel(to.epoch) === epochLabel(epoch));
    // Behind an epoch of the same number that has begun, and behind all if it was withdrawn.
    return toIt.length > 0 && toIt.every(({ isWithdrawn }) => isWithdrawn) ? 0 : epoch.number - 0.5;
  };
  return all
    .map((each) => ({ each, rank: rankOf(each) }))
    .sort((a, b) => b.rank - a.rank)
    .map(({ each }) => each);
}

/**
 * @param needed - so many homes must have a share of a chain
 * @returns undefined if they have of none
 */
export function usableShares({ holders, ...described }: HeldShares): UsableShares | undefined {
  const isMember = ({ home }: Holder) => described.members.some(({ name }) => name === home.cosigner);
  const held = holders.filter(isMember).flatMap(({ home, folders }) => {
    // As in the new folder: of two files for one chain, the later one counts.
    const keys = new Map(folders.flatMap(({ chains }) => chains.map((each) => [each.chainId, each] as const)));
    return [...keys.values()].map((each) => ({ ...each, cosigner: home.cosigner }));
  });
  const found = [...Map.groupBy(held, ({ chainId }) => chainId).values()].flatMap((ofChain) => {
    const fitting = Map.groupBy(ofChain, ({ key, sharing }) => `${key.toHex()} ${(sharing ?? NOTHING).toHex()}`);
    const [most = []] = [...fitting.values()].sort((a, b) => b.length - a.length);
    return most[0] === undefined ? [] : { ...most[0], holders: most.map(({ cosigner }) => cosigner) };
  });
  const kept = found.filter((each) => each.holders.length >= described.threshold);
  if (kept.length === 0) return undefined;
  const all = holders.map(({ home: { cosigner }, folders }) => ({
    cosigner,
    sources: folders.map(({ epoch }) => epoch),
    chainIds: kept.flatMap(({ chainId, holders: names }) => (names.includes(cosigner) ? chainId : [])),
  }));
  // A member that lacks a chain cannot lead for it, and stops every change until it is renewed.
  const whole = all.filter(({ chainIds }) => chainIds.length === kept.length);
  const shares = whole.length >= described.threshold ? whole : all.filter(({ chainIds }) => chainIds.length > 0);
  const takers = holders.filter(({ home }) => shares.some(({ cosigner }) => cosigner === home.cosigner));
  const names = takers.map(({ home }) => home.cosigner);
  // A chain with `keyOf` gets its share at the next start, also if the backup is older than it.
  const further = takers.flatMap(({ home }) =>
    home.furtherChains.flatMap(({ chainId, keyOf }) => {
      const source = kept.find((each) => each.chainId === keyOf);
      // A home that recovers alone cannot tell what the others have. It asks for all heights.
      if (source === undefined && described.threshold > 1) return [];
      return { chainId, key: source?.key ?? NOTHING, holders: source?.holders ?? names };
    }),
  );
  const chains = distinct([...kept, ...further], ({ chainId }) => chainId);
  const isLeftOut = ({ chainId }: KnownKey) => chains.every((each) => each.chainId !== chainId);
  const leftOut = found.filter(isLeftOut).map((each) => ({ chainId: each.chainId, holders: each.holders }));
  return { ...described, chains, shares, leftOut };
}

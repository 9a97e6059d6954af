/** Finds the homes that are copies. The old machine of such a cosigner has the same share, and may come back. */

import { epochLabel } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { describedBy } from './known-epochs.js';
import type { CopiedHome } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, KnownStore, RecoveryInput } from './types.js';

/** A snapshot is found only if another home remembers more. Otherwise the operator must say it. */
export function copyOf(home: HomeKnowledge, { homes, answers }: RecoveryInput): CopiedHome | undefined {
  const { cosigner } = home;
  const store = currentStore(home);
  if (store === undefined) return { cosigner, reason: home.hasStore ? 'unreadable-store' : 'no-store' };
  if (store.admission === 'refused') return { cosigner, reason: 'refused-store' };
  // An emptied volume gets such a store. So does a newcomer, which `hasSeat` judges.
  if (store.admission === 'first' && store.epoch.number > 0) return { cosigner, reason: 'new-store' };
  for (const { cosigner: witness, stores } of homes)
    for (const { epoch, remembered } of stores) {
      const seen = remembered.find((each) => each.cosigner === cosigner)?.stand;
      if (seen === undefined) continue;
      const own = home.stores.find(({ stand }) => stand.name === seen.name);
      if (own !== undefined && own.stand.batches < seen.batches) return { cosigner, reason: 'older-store', witness };
      // A witness of an earlier epoch may remember the store from before a renewal.
      if (own === undefined && epoch.number >= store.epoch.number) return { cosigner, reason: 'other-store', witness };
    }
  if (restoredEarlier(homes).includes(cosigner)) return { cosigner, reason: 'earlier-recovery' };
  return [...answers.restored, ...(answers.copies ?? [])].includes(cosigner) ? { cosigner, reason: 'said' } : undefined;
}

/** Such a home has a store by now, and is a copy all the same. */
function restoredEarlier(homes: readonly HomeKnowledge[]): string[] {
  return homes.flatMap(({ shareSets }) => shareSets.flatMap(({ restored = [] }) => restored));
}

/**
 * Whether a store of this home is the one that its cosigner has in an epoch. A member that got a new
 * store has another identifier, and its old disk is another machine. Shares prove nothing here: they
 * may come from a backup of that other machine.
 */
export function hasSeat(home: HomeKnowledge, of: KnownEpoch): boolean {
  const identifierIn = ({ members }: KnownEpoch) => members.find(({ name }) => name === home.cosigner)?.identifier;
  const identifier = identifierIn(of);
  return tracedStores(home).some(({ epoch, ended, changes }) => {
    // A recovery keeps the identifiers. So a store of an epoch after it may be of another machine.
    const wasThere = epoch.number <= of.epoch.number || ended.includes(of.epoch.name);
    return (
      (wasThere && describedBy(home, epoch).some((each) => identifierIn(each) === identifier)) ||
      changes.some(({ to, holds }) => holds && epochLabel(to.epoch) === epochLabel(of.epoch))
    );
  });
}

/**
 * The stores since the last change of the members. That change has destroyed the folders which said
 * whether the stores before it were snapshots.
 */
function tracedStores({ stores }: HomeKnowledge): KnownStore[] {
  const hasLeft = stores.some(({ epoch, admission }) => epoch.number === 0 && admission === 'admitted');
  const since = Math.max(0, ...stores.map(({ epoch, ended }) => (ended.length > 0 ? epoch.number : 0)));
  return stores.filter(({ isCurrent, epoch }) => isCurrent || (!hasLeft && epoch.number >= since));
}

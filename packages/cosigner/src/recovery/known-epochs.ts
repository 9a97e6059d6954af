/** The epochs whose machines could sign beside a recovered one, as far as the homes know. */

import type { Epoch } from '../core/epoch.js';
import { safetyMargin } from '../core/safety-margin.js';
import { descriptionOf, epochLabel, foldersOf } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { distinct } from './lists.js';
import type { RecoveryRefusal } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, RecoveryInput } from './types.js';

/**
 * Homes may describe one epoch differently. Then each description counts, so a liar can only add
 * machines to the count.
 */
export function countedEpochs({ homes, isPooled }: RecoveryInput, from: KnownEpoch): KnownEpoch[] {
  const ofShares = homes.flatMap(foldersOf).filter((each) => !(isPooled && isOver(each, homes)));
  const ofStores = homes.flatMap((home) =>
    home.stores.flatMap(({ isCurrent, epoch, changes }) => {
      // A recovered store knows of no change. So a second run finds it in the store that the first
      // has retired.
      const counts = ({ number }: Epoch) => isCurrent || number >= from.epoch.number;
      // While a change is under way, both epochs can sign.
      const underWay = changes.flatMap((change) => (counts(change.to.epoch) ? [change.to, change.from] : []));
      return [...underWay, ...(isPooled && counts(epoch) ? describedBy(home, epoch) : [])];
    }),
  );
  return distinct([...ofShares, from, ...ofStores], descriptionOf);
}

/** What a home knows of the members of an epoch that one of its stores is in. */
export function describedBy({ shareSets, stores }: HomeKnowledge, epoch: Epoch): KnownEpoch[] {
  const all = [...shareSets, ...stores.flatMap(({ begun }) => begun ?? [])];
  return all.filter((each) => epochLabel(each.epoch) === epochLabel(epoch));
}

/**
 * A store may have been in a later epoch than the shares are of. If no home knows the members of
 * that epoch, they cannot be counted, and they may still sign.
 */
export function uncountedEpoch(
  { homes, isPooled }: RecoveryInput,
  from: Epoch,
  counted: readonly KnownEpoch[],
): RecoveryRefusal | undefined {
  for (const { cosigner, stores } of homes) {
    // A change after a recovery has destroyed the folders that describe the retired stores. That
    // recovery has counted their epochs.
    const hasChanged = isPooled && stores.some(({ isCurrent, ended }) => isCurrent && ended.length > 0);
    // Shares of a withdrawn change have the number of the change that followed. So has a recovery
    // that was given up, but its store is retired.
    const later = stores
      .filter(({ isCurrent, epoch }) =>
        isCurrent ? epoch.number >= from.number : !hasChanged && epoch.number > from.number,
      )
      .find(({ epoch }) => counted.every((each) => each.epoch.name !== epoch.name));
    if (later !== undefined) return { kind: 'later-epoch', cosigner, place: later.place, later: later.epoch, from };
  }
  return undefined;
}

/**
 * Whether t members have closed the epoch of an old backup. More homes must say so than may lie. A
 * snapshot that is still in that epoch has forgotten its closing.
 */
function isOver({ epoch }: KnownEpoch, homes: readonly HomeKnowledge[]): boolean {
  if (homes.some((home) => currentStore(home)?.epoch.name === epoch.name)) return false;
  const witnesses = homes.filter(
    (home) => home.stores.some(({ ended }) => ended.includes(epoch.name)) && isKnownMember(home, homes),
  );
  // A witness need not be a member of that epoch. So the widest margin of all counts.
  const known = homes.flatMap(epochsOf);
  return known.every(({ threshold, members }) => witnesses.length > safetyMargin(threshold, members.length));
}

/** If no other home knows an epoch of this one, nobody knows how many members may lie there. */
function isKnownMember(home: HomeKnowledge, homes: readonly HomeKnowledge[]): boolean {
  const ofOthers = homes.filter((other) => other !== home).flatMap(epochsOf);
  return ofOthers.some(({ members }) => members.some(({ name }) => name === home.cosigner));
}

function epochsOf(home: HomeKnowledge): KnownEpoch[] {
  return [...foldersOf(home), ...home.stores.flatMap(({ begun }) => begun ?? [])];
}

/** The epochs whose machines could sign beside a recovered one, as far as the homes know. */

import type { Epoch } from '../signing/epoch.js';
import { safetyMargin } from '../signing/safety-margin.js';
import { descriptionOf, epochLabel, foldersOf } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { distinct } from './lists.js';
import type { RecoveryRefusal } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, RecoveryInput } from './types.js';

/**
 * Homes may describe one epoch differently. Then each description counts, so a liar can only add
 * machines to the count.
 */
export function countedEpochs({ homes }: RecoveryInput, from: KnownEpoch): KnownEpoch[] {
  const ofShares = homes.flatMap(foldersOf).filter((each) => !isOver(each, from, homes));
  const ofStores = homes.flatMap((home) =>
    home.stores.flatMap(({ isCurrent, epoch, changes }) => {
      // A recovered store knows of no change. So a second run finds it in the store that the first
      // has retired.
      const counts = ({ number }: Epoch) => isCurrent || number >= from.epoch.number;
      // While a change is under way, both epochs can sign.
      const underWay = changes.flatMap((change) => (counts(change.to.epoch) ? [change.to, change.from] : []));
      return [...underWay, ...(counts(epoch) ? describedBy(home, epoch) : [])];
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
  { homes }: RecoveryInput,
  from: Epoch,
  counted: readonly KnownEpoch[],
): RecoveryRefusal | undefined {
  for (const { cosigner, stores } of homes) {
    // A change after a recovery has destroyed the folders that describe the retired stores. That
    // recovery has counted their epochs.
    const hasChanged = stores.some(({ isCurrent, ended }) => isCurrent && ended.length > 0);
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
function isOver(old: KnownEpoch, from: KnownEpoch, homes: readonly HomeKnowledge[]): boolean {
  const { name, number } = old.epoch;
  // The shares that are recovered show nothing of how a later epoch ended.
  if (from.epoch.number <= number) return false;
  if (homes.some((home) => currentStore(home)?.epoch.name === name)) return false;
  const witnesses = homes.filter(({ stores }) => stores.some(({ ended }) => ended.includes(name)));
  // A witness may have been a member of other epochs too. So the widest margin of all counts.
  const margin = Math.max(...homes.flatMap(epochsOf).map((each) => safetyMargin(each.threshold, each.members.length)));
  // A margin bounds the liars of one epoch, and liars can make an epoch up. They gain nothing by
  // making up `old`, and no honest home takes part with a made-up `from`.
  return [old, from].some(
    ({ members }) => members.filter((each) => witnesses.some(({ cosigner }) => cosigner === each.name)).length > margin,
  );
}

function epochsOf(home: HomeKnowledge): KnownEpoch[] {
  return [...foldersOf(home), ...home.stores.flatMap(({ begun }) => begun ?? [])];
}

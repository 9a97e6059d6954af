/**
 * What a truthful operator says. It is as unlucky as the manual allows: the operator gives the lowest
 * height, destroys only the disks that must go, and leaves to the planner all that the homes know.
 * Nothing here uses the planner.
 */

import { changeId, type Epoch, epochOf, loggedIn, type RestoredStore } from '@quorumsign/core';
import { compareHrs, readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import type { Estate } from './estate.js';
import type { Site } from './site.js';

/** The machines of a cosigner that still have a store, but for the one that retires its own now. */
export function otherDisks(estate: Estate, name: string, takesPart: boolean): Site[] {
  return estate.sites.filter(
    (site) => site.name === name && site.disk !== undefined && !(takesPart && site.place === 'here'),
  );
}

/**
 * Whether the operator has to say that a home is not its cosigner's latest disk. That is so unless
 * it has no store, or an honest home remembers more of that store.
 */
export function mustBeNamed(estate: Estate, site: Site, honest: readonly Site[]): boolean {
  const isLatest = !site.isSnapshot && estate.sites.findLast(({ name }) => name === site.name) === site;
  const stand = site.contents().stores.find(({ isCurrent }) => isCurrent)?.stand;
  if (isLatest || stand === undefined) return false;
  return !honest.some(({ store }) => {
    const seen = store?.peerStores.get(site.name);
    return seen !== undefined && hex(seen.store) === stand.name && seen.batches > stand.batches;
  });
}

/** The epochs to which a store knows changes, and those from which they begin. By name. */
export function epochsOfChanges(estate: Estate, { changes }: RestoredStore, since = 0): string[] {
  return changes.changes.flatMap(({ change }) => {
    if (change === undefined || change.epoch < since) return [];
    return [epochOf(change, changeId(change, estate.deps.sha256)).name, hex(change.from)];
  });
}

/** No planner can count an epoch that no honest home knows. The manual has the operator rule it out. */
export function destroyUnknownEpochs(estate: Estate, honest: readonly Site[], from: Epoch): void {
  const known = honest.flatMap((site) => {
    const { shareSets, stores } = site.contents();
    return [
      ...shareSets.map(({ epoch }) => epoch.name),
      ...stores.flatMap(({ isCurrent, state }) => [
        ...(isCurrent ? [state.epoch.name] : []),
        ...epochsOfChanges(estate, state, isCurrent ? 0 : from.number),
      ]),
    ];
  });
  for (const { epoch, members, threshold } of estate.epochs.values()) {
    if (known.includes(epoch.name)) continue;
    const holders = estate.sites.filter((site) => site.disk !== undefined && !honest.includes(site));
    const outside = holders.filter(({ home }) => home.shareSetOf(epoch) !== undefined);
    // Fewer than t, with the liars of the safety margin. A liar's own home is one of these.
    const away = outside.filter(({ place }) => place === 'away');
    for (const site of estate.random.some(away, Math.max(0, away.length - (members.length - threshold))))
      estate.move(site, 'destroyed');
  }
}

/**
 * On a chain that stands still, the operator asks the other validators for votes at its height.
 *
 * @param signed - all messages that the validator has signed there
 * @returns whether each is below the mark of an honest home, or in such a home
 */
export function homesKnowAll(chainId: string, signed: readonly Uint8Array[], honest: readonly Site[]): boolean {
  const marked = honest.flatMap(({ store }) => store?.marks.flatMap(({ signBytes }) => signBytes?.bytes ?? []) ?? []);
  const logged = honest.flatMap((site) => {
    const store = site.hasKeyOf(chainId) ? site.store : undefined;
    return [...(store ? loggedIn(store.raft).results : []), ...site.signaturesOf(chainId)];
  });
  const known = [...marked, ...logged.map(({ signBytes }) => signBytes)];
  return signed.every((message) =>
    known.some((each) => {
      const [a, b] = [readSignBytes(message), readSignBytes(each)];
      return hex(each) === hex(message) || (a !== undefined && a.chainId === b?.chainId && compareHrs(a, b) < 0);
    }),
  );
}

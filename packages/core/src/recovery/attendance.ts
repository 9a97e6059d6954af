/** Who takes part in a recovery, and which machines stay outside. The homes see that by comparing what they know. */

import { epochLabel, foldersOf, type UsableShares } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { describedBy } from './known-epochs.js';
import { distinct } from './lists.js';
import type { CopiedHome, RecoveryRefusal } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, KnownMember, KnownStore, RecoveryInput } from './types.js';

/**
 * Where the store of a member is. `inside`: it never signs in that epoch again. `bystander`: it is
 * here, and the recovery does not retire it. `unseen`: only the operator knows whether it exists.
 */
export type Whereabouts = 'inside' | 'bystander' | 'unseen';

export interface Attendance {
  readonly takers: readonly string[];
  readonly copies: readonly CopiedHome[];
  readonly gone: readonly string[];
  whereIs(member: KnownMember, of: KnownEpoch): Whereabouts;
}

export function attendanceOf(input: RecoveryInput, from: UsableShares): Attendance {
  const takers = from.shares.map(({ cosigner }) => cosigner);
  const found = new Map(input.homes.map((home) => [home.cosigner, { home, copy: copyOf(home, input) }]));
  const copies = [...found.values()].flatMap(({ home, copy }): CopiedHome[] => {
    if (!takers.includes(home.cosigner)) return [];
    return copy !== undefined ? [copy] : hasSeat(home, from) ? [] : [{ cosigner: home.cosigner, reason: 'new-store' }];
  });
  return {
    takers,
    copies,
    gone: from.members.flatMap(({ name }) => (takers.includes(name) ? [] : name)).sort(),
    whereIs: ({ name }, of) => {
      const { home, copy } = found.get(name) ?? {};
      if (home === undefined) return 'unseen';
      // No new store signs before all takers have retired their old ones. Nobody waits for the rest.
      if (!takers.includes(name) && canSignIn(home, of)) return 'bystander';
      return copy === undefined && hasSeat(home, of) ? 'inside' : 'unseen';
    },
  };
}

/** Whether a home's store is in an epoch, or can still get there. */
function canSignIn(home: HomeKnowledge, of: KnownEpoch): boolean {
  const store = currentStore(home);
  if (store === undefined || store.admission === 'refused' || store.epoch.number > of.epoch.number) return false;
  return hasSeat(home, of) || store.changes.some(({ to }) => epochLabel(to.epoch) === epochLabel(of.epoch));
}

/** Checks what the operator says of the machines against what the homes know. */
export function problemOfAnswers(
  { homes, answers: { lost, destroyed, restored } }: RecoveryInput,
  counted: readonly KnownEpoch[],
): RecoveryRefusal | undefined {
  const here = homes.map(({ cosigner }) => cosigner);
  const members = [...homes.flatMap(foldersOf), ...counted].flatMap((each) => each.members);
  const known = distinct([...members.map(({ name }) => name), ...here]);
  const stranger = [...lost, ...destroyed, ...restored].find((name) => !known.includes(name));
  if (stranger !== undefined) return { kind: 'stranger', cosigner: stranger, known };
  const absent = restored.find((name) => !here.includes(name));
  return absent === undefined ? undefined : { kind: 'restored-but-absent', cosigner: absent };
}

/**
 * Whether a home is a copy. The old machine of such a cosigner has the same share, and may come back.
 * A snapshot is found only if another home remembers more. Otherwise the operator must say it.
 */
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

/** Who takes part in a recovery, and which machines stay outside. The homes see that by comparing what they know. */

import { copyOf, hasSeat } from './copies.js';
import { epochLabel, foldersOf, type UsableShares } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { distinct } from './lists.js';
import type { CopiedHome, RecoveryRefusal } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, KnownMember, RecoveryInput } from './types.js';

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

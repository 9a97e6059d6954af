/**
 * Who takes part in a recovery, and which machines stay outside. Homes that pool their knowledge see
 * that themselves. A home that is alone has only the operator's word.
 */

import { copyOf, hasSeat, restoredEarlier } from './copies.js';
import { epochLabel, foldersOf, type UsableShares } from './held-shares.js';
import { currentStore } from './knowledge.js';
import { distinct } from './lists.js';
import type { CopiedHome, RecoveryRefusal } from './outcome.js';
import type { HomeKnowledge, KnownEpoch, KnownMember, RecoveryAnswers, RecoveryInput } from './types.js';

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
  return input.isPooled ? asSeen(input, from) : asSaid(input.answers, from);
}

function asSaid(answers: RecoveryAnswers, from: KnownEpoch): Attendance {
  const gone = absentOf(answers);
  const left = from.members.filter(({ name }) => !gone.includes(name));
  return {
    takers: left.map(({ name }) => name),
    copies: distinct(answers.restored)
      .sort()
      .map((cosigner) => ({ cosigner, reason: 'said' })),
    gone,
    // A member that got a new store has another identifier. Its old disk is another machine.
    whereIs: ({ name, identifier }) =>
      !answers.restored.includes(name) && left.some((each) => each.name === name && each.identifier === identifier)
        ? 'inside'
        : 'unseen',
  };
}

function asSeen(input: RecoveryInput, from: UsableShares): Attendance {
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
  input: RecoveryInput,
  from: KnownEpoch,
  { takers, copies, gone }: Attendance,
  counted: readonly KnownEpoch[],
): RecoveryRefusal | undefined {
  const { homes, answers, isPooled } = input;
  const { lost, restored } = answers;
  const here = homes.map(({ cosigner }) => cosigner);
  const unnamed = isPooled ? undefined : unnamedCopy(input);
  if (unnamed !== undefined) return unnamed;
  const members = [...homes.flatMap(foldersOf), ...counted].flatMap((each) => each.members);
  const known = distinct([...members.map(({ name }) => name), ...(isPooled ? here : [])]);
  const stranger = [...absentOf(answers), ...distinct(restored)].find((name) => !known.includes(name));
  if (stranger !== undefined) return { kind: 'stranger', cosigner: stranger, known };
  if (isPooled) {
    const absent = restored.find((name) => !here.includes(name));
    return absent === undefined ? undefined : { kind: 'restored-but-absent', cosigner: absent };
  }
  const both = lost.find((name) => copies.some(({ cosigner }) => cosigner === name));
  if (both !== undefined) return { kind: 'lost-and-restored', cosigner: both };
  const own = here.find((name) => gone.includes(name));
  if (own !== undefined) return { kind: 'gone-but-here', cosigner: own };
  return takers.length < from.threshold ? { kind: 'too-few-left', threshold: from.threshold, left: takers } : undefined;
}

/** Only this machine can see that its home is a copy. The name of the epoch tells the others. */
function unnamedCopy({ homes, answers }: RecoveryInput): RecoveryRefusal | undefined {
  const copy = homes.find((home) => !home.hasStore || currentStore(home)?.admission === 'refused')?.cosigner;
  if (copy !== undefined && !answers.restored.includes(copy))
    return { kind: 'copy-not-named', cosigner: copy, isEarlier: false };
  const earlier = restoredEarlier(homes).find((name) => ![...answers.restored, ...absentOf(answers)].includes(name));
  return earlier === undefined ? undefined : { kind: 'copy-not-named', cosigner: earlier, isEarlier: true };
}

/** Those that take no part by the operator's word, sorted. */
function absentOf({ lost, destroyed, restored }: RecoveryAnswers): string[] {
  return distinct([...lost, ...destroyed])
    .filter((name) => !restored.includes(name))
    .sort();
}

/** How the record of the known changes moves on. Pure. */

import { equalBytes } from '@quorumsign/sign-state';
import type { ChangeRecord, EpochMember, EpochStart, GivenUp, KnownChange } from '../../gen/cosigner/cosigner.js';
import { endBytesMax } from '../../signing/capacity.js';
import { NO_CHANGES } from '../../signing/storage/records.js';
import type { KeyShareSet } from '../../signing/types.js';
import { type NamedChange, nameChange, partiesOf } from './epoch-change.js';

type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** So many changes from one epoch are kept. The members may still agree on an earlier one. */
const CHANGES_MAX = 4;

export function findChange(
  { changes }: Pick<ChangeRecord, 'changes'>,
  { id }: NamedChange,
  sha256: Sha256,
): KnownChange | undefined {
  return changes.find(({ change }) => change !== undefined && nameChange(change, sha256).id === id);
}

/**
 * So many earlier epochs are remembered. A cosigner on an older disk is shown that its epoch is
 * over.
 */
const PAST_MAX = 16;
/** The record is written whole at each step of a change. All 16 changes of 32 keys have room. */
const PAST_CLOSINGS_BYTES_MAX = 512 * 1024;
const PAST_CHANGES_BYTES_MAX = 1024 * 1024;

/** The change is the current one from now on. The others from the same epoch are kept. */
export function withCurrent(
  record: ChangeRecord,
  named: NamedChange,
  part: Partial<KnownChange>,
  sha256: Sha256,
): ChangeRecord {
  const { change } = named;
  const known = findChange(record, named, sha256);
  const givenUp = record.givenUp.find(isOf(named));
  const before = known ?? {
    change,
    authorised: false,
    dealt: [],
    holds: givenUp?.holds === true,
    holders: undefined,
    agreements: [],
  };
  const others = record.changes.filter((each) => each !== known && each.change?.epoch === change.epoch);
  const dropped = others.slice(0, 1 - CHANGES_MAX);
  return {
    ...record,
    changes: [...others.slice(1 - CHANGES_MAX), { ...before, ...part }],
    // This cosigner forgets to whom it has dealt for these. So it never takes part in them again.
    givenUp: [
      ...record.givenUp,
      ...dropped.flatMap(({ change: each, holds }) =>
        each === undefined ? [] : [{ change: nameChange(each, sha256).idBytes, holds }],
      ),
    ],
  };
}

/** Whether this cosigner has forgotten to whom it has dealt for a change. */
export function isGivenUp({ givenUp }: ChangeRecord, named: NamedChange): boolean {
  return givenUp.some(isOf(named));
}

function isOf({ idBytes }: NamedChange): (of: GivenUp) => boolean {
  return ({ change }) => equalBytes(change, idBytes);
}

/** The epoch of the current change has begun here. */
export function withStart({ changes, left, past, start: before }: ChangeRecord, start: EpochStart): ChangeRecord {
  const over = before === undefined ? [] : [shortened(before, past)];
  return {
    ...NO_CHANGES,
    changes: changes.slice(-1),
    left,
    start,
    past: withinRoom([...past, ...over].slice(-PAST_MAX)),
  };
}

/**
 * The latest changes stay whole. The others lose their keys, and prove nothing any more. Their
 * members stay, because a name is never used again.
 */
function withinRoom(past: readonly EpochStart[]): EpochStart[] {
  let bytes = 0;
  const shorten = (start: EpochStart): EpochStart => {
    const change = start.end?.change;
    if (change === undefined || change.chains.length === 0) return start;
    bytes += endBytesMax(change.chains.length, change.fromThreshold, change.fromMembers.length);
    if (bytes <= PAST_CHANGES_BYTES_MAX) return start;
    return { end: { change: { ...change, chains: [] }, holders: undefined }, closings: [], agreements: [] };
  };
  return past.toReversed().map(shorten).reverse();
}

/**
 * t agreements prove the end of an epoch as well as the closings do, and are short. But a liar can
 * pass the closings on without them. Then the closings stay, as long as the record has room.
 */
function shortened(start: EpochStart, past: readonly EpochStart[]): EpochStart {
  const isAgreed = start.agreements.length >= (start.end?.change?.fromThreshold ?? 0);
  const closings = [...past, start].flatMap((each) => each.closings);
  const bytes = closings.reduce((sum, { content }) => sum + content.length, 0);
  return isAgreed || bytes > PAST_CLOSINGS_BYTES_MAX ? { ...start, closings: [] } : start;
}

/**
 * The current change is over.
 *
 * @param hasBegun - its epoch has begun here; otherwise this cosigner is in none
 */
export function withoutChange(record: ChangeRecord, { change }: NamedChange, hasBegun: boolean): ChangeRecord {
  return hasBegun ? { ...record, changes: [] } : { ...NO_CHANGES, left: change.epoch - 1 };
}

/** The members of the earlier epochs that are remembered. */
export function formerMembers({ start, past }: ChangeRecord): string[] {
  return [start, ...past].flatMap((each) => each?.end?.change?.fromMembers ?? []).map(({ name }) => name);
}

/**
 * Everybody that this cosigner has to reach: the members of its epoch, of the one before and of the
 * next. Empty: it is in the first epoch, whose members the configuration has, and knows of no
 * change.
 *
 * @param current - the key share set of its epoch
 */
export function partiesOfRecord({ changes, start }: ChangeRecord, current: KeyShareSet | undefined): EpochMember[] {
  const members = current === undefined || current.epoch.name === '' ? [] : current.members;
  const known = [start?.end?.change, changes.at(-1)?.change].flatMap((change) => change ?? []);
  return [...new Map([...members, ...known.flatMap(partiesOf)].map((party) => [party.name, party])).values()];
}

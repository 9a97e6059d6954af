/**
 * When a cosigner takes a hold or a resume from its peers' notes. Either needs more peers than may be
 * Byzantine. One peer is enough for a resume if this cosigner's own endpoints agree with it.
 *
 * A resume ends only holds up to its number. So a member that was away cannot undo a later one.
 */

import { compareHrs, equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { keysOf } from '../keys/chain-keys.js';
import type { ChainRecord } from '../storage/chain-record.js';
import { believed, highestOf, highestReachedBy } from './agreement.js';
import type { MemberMark } from './claims.js';
import { type HoldContext, isUntried, ownEvidence } from './context.js';
import { believedCorrected, hasFloor, sureMark } from './floors.js';
import { askGate } from './gate.js';
import { type Note, vouches } from './notes.js';
import { endsSecondSigner, storeResume } from './resuming.js';

/** Commits without the key's signature that must follow the last one with it. */
const QUIET_BLOCKS = 2n;

export function follow(context: HoldContext, chainId: string, notes: readonly Note[]): void {
  if (notes.length === 0) return;
  followHold(context, chainId, notes);
  followResume(context, chainId, notes);
  for (const { coveredClaim } of notes) keepCoveredClaim(context, chainId, coveredClaim);
  followSecondSigner(context, chainId, notes);
  if (isUntried(context, chainId)) followMarks(context, chainId, notes);
}

/** One machine's old file must not stop a cluster that signs. So only `pause` spreads to a chain in use. */
function followHold(context: HoldContext, chainId: string, notes: readonly Note[]): void {
  const own = context.keeper.record(chainId);
  const takesAny = own.number === 0 && (own.hold === 'new' || isUntried(context, chainId));
  const later = notes.filter(({ hold, number, serves }) => {
    return number > own.number && (hold === 'operator' || (takesAny && serves && hold !== undefined));
  });
  const note = believed(later, context.margin);
  if (note?.hold !== undefined) context.keeper.hold(chainId, note.hold, note.number);
}

function followResume(context: HoldContext, chainId: string, notes: readonly Note[]): void {
  const { keeper, margin, chains } = context;
  const own = keeper.record(chainId);
  const pause = keeper.of(chainId);
  const chain = chains.get(chainId);
  const keys = pause?.cause === 'wrong-key' && chain !== undefined ? keysOf(chain) : undefined;
  const vouchers = notes.filter((note) => {
    if (!vouches(note) || note.number < own.number || isLoneCorrection(note, notes, margin)) return false;
    if (keys !== undefined) return note.number > own.number && isSameKey(note.keys[0], keys[0]);
    return pause?.cause !== 'second-signer' || endsSecondSigner(note, own);
  });
  const endpointsCanConfirm = pause !== undefined && keys === undefined;
  const word = wordOfMany(vouchers, margin) ?? (endpointsCanConfirm ? wordOfOne(context, vouchers, own) : undefined);
  if (word === undefined) return;
  const { number, agreed, needed } = word;
  // A corrected floor can be given again. A peer may have missed that, so only a later resume corrects one here.
  const theirs = believedCorrected(number > own.number ? agreed.map((each) => each.correctedFloors) : [], margin);
  const floors = agreed
    // A member whose number is ahead of all others follows none of their corrections.
    .filter((each) => each.number <= number || !theirs.some((height) => height === each.resumed?.height))
    .map(({ resumed, fileFloor }) => resumed ?? (own.hold === 'new' ? fileFloor : undefined));
  const floor = highestReachedBy(needed, floors);
  if (pause === undefined && number === own.number && !isAbove(floor, own.resumed)) return;
  if (pause !== undefined && isOvertaken(context, chainId, notes, number)) return;
  const { own: mine, canBeAt } = ownEvidence(context, chainId);
  // An earlier correction may have put the right step in the place of a floor at the same height.
  const correctedFloors = theirs.filter(
    (height) => !own.correctedFloors.includes(height) || height === mine?.mark?.height,
  );
  const verdict = askGate(
    { chainId, by: 'peer', floor, correctedFloors },
    {
      peers: floors.map((mark) => ({ mark })),
      margin,
      canBeAt: (each) => !isAbove(each, mine?.mark) || canBeAt?.(each) === true,
    },
  );
  if (verdict.kind === 'refused') return;
  if (own.hold === 'new') takeVotes(context, chainId, notes);
  storeResume(context, chainId, { grant: verdict, number, keys, claimedMs: timeOfClaim(word, floor) });
}

/** A resume that this cosigner takes from its peers. */
interface Word {
  /** It ends the holds up to this number. */
  readonly number: number;
  /** The peers that vouch for it. */
  readonly agreed: readonly Note[];
  /** How many of them must stand behind a floor or a time. */
  readonly needed: number;
}

/** More peers vouch for it than may be Byzantine, so an honest one is among them. */
function wordOfMany(vouchers: readonly Note[], margin: number): Word | undefined {
  const number = believed(vouchers, margin)?.number;
  if (number === undefined) return undefined;
  return { number, agreed: vouchers.filter((each) => each.number >= number), needed: margin + 1 };
}

/** This cosigner's own endpoints agree with one peer's floor. That peer may lie, so its number does not count. */
function wordOfOne(context: HoldContext, vouchers: readonly Note[], own: ChainRecord): Word | undefined {
  const note = vouchers.find(({ resumed }) => isQuietAt(context, resumed));
  return note && { number: own.number, agreed: [note], needed: 1 };
}

/**
 * A member that follows late must judge votes by the time of the command too.
 *
 * @returns the earliest time by which enough peers had claimed this floor
 */
function timeOfClaim({ agreed, needed }: Word, floor: MarkRecord | undefined): number | undefined {
  const times = agreed.flatMap(({ resumed, claimedMs }) => (isAbove(floor, resumed) ? [] : (claimedMs ?? [])));
  return times.sort((a, b) => a - b)[needed - 1];
}

/** Any peer with a higher number would second its number, which would then be taken without the correction. */
export function isLoneCorrection(
  { isOffer, isRenumbered, correctedFloors }: Note,
  notes: readonly Note[],
  margin: number,
): boolean {
  const height = isOffer && isRenumbered ? correctedFloors.at(-1) : undefined;
  return height !== undefined && notes.filter((each) => each.correctedFloors.includes(height)).length <= margin;
}

export function lacksClaim(member: MemberMark & Pick<Note, 'correctedFloors'>, floor: MarkRecord | undefined): boolean {
  return floor !== undefined && !hasFloor(member, floor) && !member.correctedFloors.includes(floor.height);
}

/** It changes nothing now, but no later correction of the floor above it may go lower. */
function keepCoveredClaim({ keeper }: HoldContext, chainId: string, floor: MarkRecord | undefined): void {
  const [own, record] = [keeper.mark(chainId), keeper.record(chainId)];
  if (!lacksClaim({ ...record, ...own }, floor) || isAbove(floor, own.mark)) return;
  const verdict = askGate({ chainId, by: 'peer', floor }, {});
  if (verdict.kind === 'granted') keeper.setFloor(chainId, verdict, record);
}

/** Whether something has happened since that resume which the peers that vouch for it may not know. */
function isOvertaken(context: HoldContext, chainId: string, notes: readonly Note[], number: number): boolean {
  const { readings, keeper, state, options, margin } = context;
  // They sign without this cosigner anyway.
  if (notes.filter((note) => vouches(note) && !note.isOffer).length >= options.threshold) return false;
  if (notes.filter((note) => note.hold !== undefined && note.number > number).length > margin) return true;
  const seen = readings.shownVotes.highest(chainId);
  const theirs = notes.flatMap((note) => [(note.unsharedAbove ?? note).mark, note.resumed, note.fileFloor]);
  const ours = highestOf([keeper.mark(chainId).mark, ...theirs]);
  return isAbove(seen, ours) && isAbove(seen, state.highestResult(chainId)?.message);
}

/** An old floor says nothing of the blocks since. */
function isQuietAt({ readings }: HoldContext, floor: MarkRecord | undefined): boolean {
  const now = floor && readings.heightReadings.of(floor.chainId);
  if (floor === undefined || now === undefined) return false;
  const signed = readings.shownVotes.highest(floor.chainId)?.height ?? 0n;
  return (
    signed + QUIET_BLOCKS <= floor.height && floor.height <= now.highest && now.highest <= floor.height + QUIET_BLOCKS
  );
}

function followSecondSigner({ keeper, readings, margin }: HoldContext, chainId: string, notes: readonly Note[]): void {
  const { resumed } = keeper.record(chainId);
  const proofs = notes
    .flatMap(({ provenVote }) => provenVote ?? [])
    .filter(({ message }) => isAbove(message, resumed) || readings.secondSigner.isAfterClaim(message))
    .filter(({ message }) => !readings.secondSigner.mayBeOurs(message))
    .filter((proof) => keeper.keyOf(proof) !== undefined && !keeper.holdsKeyOf(proof))
    .sort((a, b) => compareHrs(a.message, b.message));
  // The lowest, because a Byzantine peer could name one that no floor can pass.
  if (proofs.length > margin && proofs[0] !== undefined) keeper.secondSigner(proofs[0]);
}

/** The file that has released the chain here may be older than what the others know. */
function followMarks(context: HoldContext, chainId: string, notes: readonly Note[]): void {
  const { keeper } = context;
  takeVotes(context, chainId, notes);
  const record = keeper.record(chainId);
  const peers = notes.map(({ fileFloor }) => ({ mark: fileFloor }));
  const verdict = askGate({ chainId, by: 'peer', floor: undefined }, { ...ownEvidence(context, chainId), peers });
  if (verdict.kind === 'granted' && isAbove(verdict.floor, keeper.mark(chainId).mark))
    keeper.setFloor(chainId, verdict, { ...record, fileFloor: verdict.floor });
}

function takeVotes({ keeper, margin, signer, deps }: HoldContext, chainId: string, notes: readonly Note[]): void {
  const peers = notes.map((note) => ({ mark: sureMark(note) }));
  const canBeAt = (floor: MarkRecord): boolean => signer.heights.canBeAt(floor);
  const verdict = askGate({ chainId, by: 'peer', floor: undefined }, { peers, margin, canBeAt });
  if (verdict.kind === 'granted' && verdict.floor !== undefined)
    keeper.signedElsewhere({ ...verdict.floor, timeMs: deps.wallMs() });
}

export function isSameKey(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}

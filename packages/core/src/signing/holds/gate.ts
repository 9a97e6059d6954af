/**
 * The gate: the one function that holds a claim against the evidence (docs/safety.md#floors-and-holds). Only its grant
 * releases a chain or sets a floor, for a command, a file and a peer alike.
 *
 * A floor that is too low can double sign, so a signature refutes it and no flag helps. A floor that
 * is too high only costs votes, so the operator can overrule what endpoints say against it.
 */

import { compareHrs, isFloor, type MarkRecord } from '@quorumsign/sign-state';
import { BELIEVED_AHEAD_MAX } from '../fence/fence-rule.js';
import type { ChainRecord } from '../storage/chain-record.js';
import { highestOf } from './agreement.js';
import type { Claim, Evidence, GateRefusal, GateVerdict, GateWarning, Grant, MemberMark } from './claims.js';
import { typedFloors, withoutFloors } from './floors.js';

export function askGate(claim: Claim, evidence: Evidence): GateVerdict {
  const known = knownMark(claim, evidence);
  // The marks of a signing cluster are votes under way. As a floor they could cost one.
  const floor = evidence.isSigning && claim.replaces === undefined ? claim.floor : highestOf([claim.floor, known]);
  const refusal =
    ofAnother(claim, evidence) ??
    outdated(claim, evidence) ??
    badCorrection(claim, evidence) ??
    tooLow(claim, evidence) ??
    tooHigh(floor, claim, evidence);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  const correctedFloors = claim.replaces === undefined ? (claim.correctedFloors ?? []) : [claim.replaces];
  return {
    kind: 'granted',
    floor,
    claimed: claim.floor,
    correctedFloors,
    warnings: warningsOf(known, claim, evidence),
  };
}

/** The record of a chain whose hold, and every earlier one, a grant has ended. */
export function released(record: ChainRecord, { floor }: Grant, number: number): ChainRecord {
  const { provenVote } = record;
  const isCovered = provenVote !== undefined && floor !== undefined && compareHrs(floor, provenVote.message) >= 0;
  return {
    ...record,
    ...(number >= record.number ? { hold: undefined, number } : {}),
    ...(isCovered ? { provenVote: undefined, isEveryKey: false } : {}),
  };
}

/** The highest mark of the members. A Byzantine one cannot push it far above everything else. */
function knownMark(claim: Claim, { own, peers = [], margin = 0 }: Evidence): MarkRecord | undefined {
  const mine = own && markOf(own, claim);
  const theirs = peers.flatMap((each) => markOf(each, claim) ?? []).sort((a, b) => compareHrs(b, a));
  const sure = highestOf([claim.floor, mine, theirs[margin]])?.height ?? 0n;
  return highestOf([mine, ...theirs.filter(({ height }) => height <= sure + BELIEVED_AHEAD_MAX)]);
}

function markOf(member: MemberMark, { replaces }: Claim): MarkRecord | undefined {
  return withoutFloors(member, (height) => height === replaces).mark;
}

function ofAnother({ chainId, floor, proof }: Claim, { isOfKey }: Evidence): GateRefusal | undefined {
  const other = [floor, proof?.message].find((each) => each !== undefined && each.chainId !== chainId);
  if (other !== undefined) return { code: 'OTHER_CHAIN', found: other.chainId };
  return proof !== undefined && isOfKey?.(proof.message.bytes, proof.signature) === false
    ? { code: 'OTHER_KEY' }
    : undefined;
}

function outdated({ by, floor, proof }: Claim, { reset, correctedFloors, chain }: Evidence): GateRefusal | undefined {
  if (floor === undefined) return undefined;
  const { height } = floor;
  if (by === 'file' && correctedFloors?.includes(height)) return { code: 'WITHDRAWN', height };
  if (reset === undefined) return undefined;
  // A floor that the new chain has passed costs nothing, wherever it came from.
  const isOldFile = by === 'file' && height <= reset.height && height > (chain?.tip ?? 0n);
  const isOldState = proof !== undefined && Number(proof.message.timestamp.seconds + 1n) * 1000 <= reset.atMs;
  return isOldFile || isOldState ? { code: 'BEFORE_RESET', height } : undefined;
}

function badCorrection({ replaces }: Claim, { own, peers = [], correctedFloors }: Evidence): GateRefusal | undefined {
  if (replaces === undefined || correctedFloors?.includes(replaces)) return undefined;
  const members = own === undefined ? peers : [own, ...peers];
  if (members.flatMap(typedFloors).some(({ height }) => height === replaces)) return undefined;
  const isMarked = members.some(({ mark }) => mark?.height === replaces);
  return { code: isMarked ? 'NOT_CORRECTABLE' : 'NO_SUCH_FLOOR', height: replaces };
}

/** Raising it to that signature would not do: whoever made it may have signed more. */
function tooLow({ floor, replaces }: Claim, { signed, isSigning, correctedFloors }: Evidence): GateRefusal | undefined {
  const allowsMore = !isSigning || (replaces !== undefined && !correctedFloors?.includes(replaces));
  if (!allowsMore || signed === undefined || (floor !== undefined && compareHrs(signed, floor) <= 0)) return undefined;
  return { code: 'SIGNED_ABOVE', height: floor?.height ?? 0n, signed };
}

function tooHigh(floor: MarkRecord | undefined, claim: Claim, evidence: Evidence): GateRefusal | undefined {
  const mine = evidence.own && markOf(evidence.own, claim);
  if (floor === undefined || (mine !== undefined && compareHrs(floor, mine) <= 0)) return undefined;
  const { height } = floor;
  const { tip, farAbove, isNeeded } = evidence.chain ?? {};
  // With sign bytes it was a vote, and no typing mistake.
  if (tip !== undefined && floor.signBytes === undefined && claim.accepts !== height) {
    const isStored = height !== claim.floor?.height;
    if (farAbove !== undefined && height > farAbove) return { code: 'ABOVE_CHAIN', height, tip, isStored };
    if (isNeeded && isFloor(floor) && height > tip) return { code: 'KEEPS_HALTED', height, tip, isStored };
  }
  return evidence.canBeAt?.(floor) === false ? { code: 'ABOVE_CEILING', height } : undefined;
}

function warningsOf(known: MarkRecord | undefined, { floor }: Claim, evidence: Evidence): GateWarning[] {
  const { isSigning, chain, signed } = evidence;
  const warnings: GateWarning[] = [];
  if (!isSigning && chain?.farAbove === undefined) warnings.push('NO_ENDPOINT');
  if (chain?.isActive === false && signed === undefined) warnings.push('NOT_IN_SET');
  if (floor !== undefined && known !== undefined && isFloor(known) && compareHrs(known, floor) > 0)
    warnings.push('FLOOR_STAYS');
  return warnings;
}

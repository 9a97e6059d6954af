/**
 * What operators, endpoints and other cosigners say of the height of a switch, and which word counts.
 * Pure. No word is proven, so each can be taken back by a later one.
 */

import type { SwitchRecord } from '@quorumsign/home';

type Word = SwitchRecord['given'];

/** A lying cosigner must not use up the serials. An honest one is ahead by a few. */
export const SERIALS_AHEAD_MAX = 1_000_000;
/** CometBFT: the validator updates of block H count from block H + 2. */
export const UPDATE_DELAY = 2n;

const NO_WORD: Word = { serial: 0, height: null };

/** @param recorded - the height that the store has. Any later word replaces it */
export function newRecord(chainId: string, key: string, recorded?: bigint): SwitchRecord {
  return { chainId, key, given: NO_WORD, found: { ...NO_WORD, height: recorded?.toString() ?? null } };
}

/** @param height - undefined: the operator takes the height back, and leaves it to the endpoints */
export function givenAt(record: SwitchRecord, height: bigint | undefined): SwitchRecord {
  const found = height === undefined ? after(record.found, undefined) : record.found;
  return { ...record, given: after(record.given, height), found };
}

/** An endpoint says that the validator set of a height has the next key, or only the old one. */
export function foundAt(record: SwitchRecord, height: bigint, key: 'old' | 'next'): SwitchRecord {
  const isCovered = record.found.height !== null && BigInt(record.found.height) <= height;
  if (isCovered === (key === 'next')) return record;
  return { ...record, found: after(record.found, key === 'next' ? height : undefined) };
}

/** All cosigners end with the same record, in whichever order they hear of each other. */
export function merged(own: SwitchRecord, told: SwitchRecord): SwitchRecord {
  if (told.key !== own.key) return own;
  const [given, found] = [later(own.given, told.given), later(own.found, told.found)];
  return given === own.given && found === own.found ? own : { ...own, given, found };
}

function after({ serial }: Word, height: bigint | undefined): Word {
  return { serial: serial + 1, height: height?.toString() ?? null };
}

function later(own: Word, told: Word): Word {
  if (told.serial !== own.serial)
    return told.serial > own.serial && told.serial <= own.serial + SERIALS_AHEAD_MAX ? told : own;
  // Two cosigners have found the same switch, and one of them has looked late.
  return told.height !== null && (own.height === null || BigInt(told.height) < BigInt(own.height)) ? told : own;
}

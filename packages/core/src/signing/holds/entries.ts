/**
 * What a chain's entry in quorumsign.yaml does to its record. The file may be last month's. So it can
 * hold any chain, but can release only a new one.
 */

import { equalBytes } from '@quorumsign/sign-state';
import { type ChainRecord, NO_RECORD } from '../storage/chain-record.js';

export interface Entry {
  readonly standBy: boolean;
  /** The public keys of the shares that were loaded. */
  readonly keys: readonly Uint8Array[];
  readonly nextKeyHeight?: bigint | undefined;
  /** It has a floor, or says that the key has never signed. */
  readonly hasClaim: boolean;
  /** The members have made the key in this epoch, so no recovery has forgotten its votes. */
  readonly isGenerated: boolean;
}

export interface StoreFacts {
  readonly resetNumber: number;
  /** The store has a mark or knows a signature of the chain. */
  readonly hasSigned: boolean;
  /** The chain was listed when this release first started on a store without records. */
  readonly isUpgrade: boolean;
  readonly wasRecovered: boolean;
}

export interface EntryVerdict {
  readonly record: ChainRecord;
  /** The chain is new, and the gate is to be asked. `store`: it was signed before stores had records. */
  readonly claimedBy: 'file' | 'store' | undefined;
}

export function judgeEntry(stored: ChainRecord | undefined, entry: Entry, facts: StoreFacts): EntryVerdict {
  const before = stored ?? {
    ...NO_RECORD,
    resetNumber: facts.resetNumber,
    entry: facts.isUpgrade ? 'unknown' : 'gone',
  };
  const keys = keysAfter(before, entry, facts);
  const record: ChainRecord = {
    ...before,
    entry: entry.standBy ? 'standby' : 'listed',
    keys,
    nextKeyHeight: (keys === entry.keys ? entry : before).nextKeyHeight,
  };
  // A reset takes the mark away. A line that had no effect before it gets none by that.
  const isInUse = facts.hasSigned || (before.entry === 'standby' && before.hold === undefined);
  const isUnused = before.number === 0 && (!isInUse || before.isUntried);
  if (entry.standBy && (before.entry === 'gone' || isUnused)) {
    // The lowest number that will do, so that a resume which this cosigner has missed ends the hold.
    // Number 1 is the first stand-by, so a chain in use gets a higher one.
    const number = Math.max(before.number, Number(!isUnused)) + 1;
    return { record: { ...record, hold: 'standby', number }, claimedBy: undefined };
  }
  if (record.hold !== 'new') return { record, claimedBy: undefined };
  if (facts.hasSigned) return { record, claimedBy: 'store' };
  if (facts.wasRecovered && !entry.isGenerated)
    return { record: { ...record, hold: 'recovery', number: 1 }, claimedBy: undefined };
  if (stored === undefined && facts.isUpgrade) return { record, claimedBy: 'store' };
  return { record, claimedBy: entry.hasClaim || entry.isGenerated ? 'file' : undefined };
}

/** A key that has signed gives way only to its recorded next one. */
function keysAfter({ keys, isUntried }: ChainRecord, entry: Entry, { hasSigned }: StoreFacts): readonly Uint8Array[] {
  if (keys.length === 0 || isUntried || !hasSigned) return entry.keys;
  const [key, next] = entry.keys;
  const at = keys.findIndex((each) => key !== undefined && equalBytes(each, key));
  // The files of the next key may be missing for a while.
  return at < 0 || (at === 0 && next === undefined) ? keys : entry.keys;
}

/**
 * A reset neither holds nor releases a chain. But until a chain's first hold, a start judges `standBy`
 * by whether there is a mark, and a reset changes that. So it first writes down what a start would
 * have found.
 */

import type { Grant } from '../signing/holds/claims.js';
import { judgeEntry } from '../signing/holds/entries.js';
import { released } from '../signing/holds/gate.js';
import { resetNumberOf } from '../signing/resets/chain-resets.js';
import { type ChainRecord, recordUnder } from '../signing/storage/chain-record.js';
import type { RestoredStore } from '../signing/storage/records.js';

export interface BeforeReset {
  readonly chainId: string;
  readonly standBy: boolean;
  readonly hasMark: boolean;
  /** The log has a vote of the chain. */
  readonly isLogged: boolean;
}

/** @returns what is to be written. A hold always is, because its format's version depends on the mark */
export function recordAtReset(known: RestoredStore, before: BeforeReset, grant: Grant): ChainRecord | undefined {
  const { chainId, standBy, hasMark, isLogged } = before;
  const stored = known.chainRecords?.get(chainId);
  const isSettled = stored !== undefined && (stored.number > 0 || (stored.hold === undefined && !standBy));
  if (isSettled) return stored.hold === undefined ? undefined : stored;
  const resetNumber = resetNumberOf(known, chainId);
  const own = stored && recordUnder({ ...stored, isUntried: stored.isUntried && !isLogged }, resetNumber);
  const isUpgrade = [...(known.chainRecords?.values() ?? [])].every(({ entry }) => entry === 'unknown');
  const hasSigned = hasMark || isLogged;
  const judged = judgeEntry(
    own,
    { standBy, keys: own?.keys ?? [], hasClaim: false, isGenerated: false },
    { resetNumber, hasSigned, isUpgrade, wasRecovered: known.wasRecovered === true },
  ).record;
  // The first start must still see an upgrade, for the other chains.
  const record: ChainRecord = isUpgrade ? { ...judged, entry: 'unknown' } : judged;
  if (record.number > 0) return record;
  // Number 1 is the first stand-by. The floor is of another reset number, so it covers no second signer.
  return hasSigned && !record.isUntried
    ? { ...released(record, grant, standBy ? 1 : 0), provenVote: record.provenVote, isEveryKey: record.isEveryKey }
    : stored;
}

/**
 * Plans a `pause` in the store of a stopped cosigner. The plan is one batch. It holds only
 * this member, so the operator has to pause t homes of one epoch. Every signature of that epoch has a
 * share of one of them, so the highest of their marks covers it.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import { Admission } from '../gen/cosigner/cosigner.js';
import { NO_EPOCH } from '../signing/epoch.js';
import { storedHandOver } from '../signing/holds/hand-over.js';
import { pauseNumber } from '../signing/holds/hold-numbers.js';
import { NEVER_RESET } from '../signing/resets/chain-resets.js';
import { type ChainRecord, NO_RECORD, recordUnder, storedRecord } from '../signing/storage/chain-record.js';
import { heightBudgetRecord, markRecord, type RestoredStore } from '../signing/storage/records.js';
import { resetsRecord } from '../signing/storage/resets-record.js';
import type { CoreRecord } from '../signing/types.js';

/** With any other entry, the next start would take the chain for a new one, or miss an upgrade. */
const UNRECORDED: ChainRecord = { ...NO_RECORD, entry: 'unknown' };

export interface StoppedPause {
  readonly kind: 'plan';
  /** To be appended as one batch. */
  readonly records: readonly CoreRecord[];
  /** This member has given no share above it, and has seen no vote above it. */
  readonly mark: MarkRecord | undefined;
  /** The chain's reset number. Only marks of the same one can be compared. */
  readonly resetNumber: number;
}

/** Why a home cannot be one of the t. */
export type StoppedPauseRefusal =
  /** Its closing has left without the hold, so the members of the next epoch may sign. */
  | 'EPOCH_CLOSED'
  /** The store is new, fenced or in no epoch, so its mark may be below this member's votes. */
  | 'NOT_ADMITTED';

export type StoppedPauseVerdict = StoppedPause | { readonly kind: 'refused'; readonly code: StoppedPauseRefusal };

/**
 * A chain that is paused already gets a new number too, because the others may have ended the old one.
 *
 * @param nowMs - wall clock, ms since 1970. It puts the hold after the resumes that this store has missed
 */
export function pauseStopped(restored: RestoredStore, chainId: string, nowMs: number): StoppedPauseVerdict {
  const { admission, epoch, closedFor } = restored;
  const knowsItsVotes = admission === Admission.ADMITTED || admission === Admission.RECOVERED;
  if (!knowsItsVotes || epoch.number === NO_EPOCH.number) return { kind: 'refused', code: 'NOT_ADMITTED' };
  if (closedFor !== '') return { kind: 'refused', code: 'EPOCH_CLOSED' };

  const resets = restored.resets?.get(chainId) ?? NEVER_RESET;
  const before = recordUnder(restored.chainRecords?.get(chainId) ?? UNRECORDED, resets.resetNumber);
  const number = pauseNumber(before.number, nowMs);
  const mark = restored.marks.find((each) => each.chainId === chainId);
  const budget = restored.heights.get(chainId);
  const records = [
    // Peers detect a restored disk by its lower batch count, so this offline write must not raise that
    // count. The fence subtracts the batches that are counted in this record.
    resetsRecord(chainId, { ...resets, batches: resets.batches + 1 }),
    // A record of resets voids the chain's mark and its budget, so both are written again.
    ...(mark === undefined ? [] : [markRecord(mark)]),
    ...(budget === undefined ? [] : [heightBudgetRecord(chainId, budget)]),
    storedRecord(chainId, { ...before, hold: 'operator', number }),
  ];
  return { kind: 'plan', records, mark: storedHandOver(restored, chainId), resetNumber: resets.resetNumber };
}

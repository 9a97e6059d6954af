/**
 * What a store says of its chains before its first start. With these records, an edit of
 * quorumsign.yaml before that start releases nothing.
 */

import { isFloor, type MarkRecord } from '@quorumsign/sign-state';
import { impossible } from '../errors.js';
import { type ChainRecord, NO_RECORD, storedRecord } from '../storage/chain-record.js';
import { markRecord, newStoreRecords, type RestoredCore } from '../storage/records.js';
import type { CoreRecord } from '../types.js';
import { withFloor, withVote } from './floors.js';
import { askGate, released } from './gate.js';

export interface FirstChain {
  readonly chainId: string;
  /** Undefined: its key has never signed, unless it stands by. */
  readonly floor: MarkRecord | undefined;
  readonly standBy?: boolean | undefined;
}

export function firstStoreRecords(chains: readonly FirstChain[]): CoreRecord[] {
  return [...newStoreRecords([]), ...chains.flatMap((chain) => firstChainRecords(chain, { marks: [] }))];
}

/** Also raises the floor of a store that has never taken part. A hold of that store stays. */
export function firstChainRecords(
  { chainId, floor, standBy }: FirstChain,
  store: Pick<RestoredCore, 'marks' | 'chainRecords'>,
): CoreRecord[] {
  if (standBy) return [storedRecord(chainId, { ...NO_RECORD, hold: 'standby', number: 1, entry: 'standby' })];
  const own = { mark: store.marks.find((each) => each.chainId === chainId) };
  const verdict = askGate({ chainId, by: 'operator', floor }, { own });
  if (verdict.kind === 'refused') throw impossible(`the first floor of ${chainId}: ${verdict.refusal.code}`);
  const mark = verdict.floor;
  const before: ChainRecord = store.chainRecords?.get(chainId) ?? { ...NO_RECORD, entry: 'listed' };
  const { covers } = (mark && isFloor(mark) ? withFloor : withVote)({ ...own, covers: before.covers }, mark);
  const record = { ...released(before, verdict, 0), fileFloor: mark, covers, isUntried: before.number === 0 };
  return [...(mark === undefined ? [] : [markRecord(mark)]), storedRecord(chainId, record)];
}

/** The state that another signer gets. It covers every vote that is known of the key, whoever made it. */

import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { resetNumberOf } from '../resets/chain-resets.js';
import { NO_RECORD, type Precommit, recordUnder } from '../storage/chain-record.js';
import type { RestoredStore } from '../storage/records.js';
import { highestOf } from './agreement.js';

export function handedOver(
  marks: readonly (MarkRecord | undefined)[],
  seen: readonly (Precommit | undefined)[],
): MarkRecord | undefined {
  const mark = highestOf(marks);
  const above = seen.flatMap((each) => (each && isAbove(each.message, mark) ? each.message : []));
  // The whole height is covered, because that signer may have gone on to a later round.
  return highestOf([mark, ...above.map(({ height, chainId }) => floorMark(height, chainId, 0))]);
}

export function storedHandOver(store: RestoredStore, chainId: string): MarkRecord | undefined {
  const stored = store.chainRecords?.get(chainId) ?? NO_RECORD;
  const { provenVote, suspectedVote } = recordUnder(stored, resetNumberOf(store, chainId));
  return handedOver([store.marks.find((each) => each.chainId === chainId)], [provenVote, suspectedVote]);
}

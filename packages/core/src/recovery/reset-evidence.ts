/**
 * Tells whether a chain that goes on is the one whose votes a reset would forget. Sign bytes name no
 * reset number, and a member that has missed a reset sees the others' votes on the new chain. But within one
 * reset number, a lower height comes earlier. So a later date at a lower height shows another reset number.
 */

import type { Hrs } from '@quorumsign/sign-state';
import type { DatedHeight } from '../signing/holds/quiet-blocks.js';

/** The clocks of a validator's nodes and cosigners may differ by this much. */
const CLOCKS_APART_MS = 2000;

/** What endpoints show of a chain that makes new blocks. A halted chain is no evidence. */
export interface ResetEvidence {
  readonly tip: bigint;
  /** No honest floor is above this. */
  readonly farAbove?: bigint | undefined;
  /** The verified precommits of the validator in its last blocks. */
  readonly votes: readonly DatedHeight[];
  /** The header just below the store's mark, if the chain has passed that. */
  readonly header?: DatedHeight | undefined;
}

/** The highest height that a store knows under its reset number, and the latest date that it has for the chain. */
export interface LastKnown extends DatedHeight {
  /** Otherwise it is a floor, which the chain may have reached only later. */
  readonly isVote: boolean;
}

/** @returns the highest vote that is shown, unless the chain has another reset number than the store */
export function voteSinceReset(shown: ResetEvidence, last: LastKnown): Hrs | undefined {
  const { votes, header, farAbove = last.height } = shown;
  const dated = header !== undefined && last.isVote ? [...votes, header] : votes;
  const isLater = ({ height, timeMs }: DatedHeight): boolean =>
    height < last.height && timeMs > last.timeMs + CLOCKS_APART_MS;
  if (last.timeMs > 0 && dated.some(isLater)) return undefined;
  if (last.isVote && last.height > farAbove) return undefined;
  return highestVote(votes);
}

export function highestVote(votes: readonly DatedHeight[]): Hrs | undefined {
  const [top] = votes.toSorted((a, b) => Number(b.height - a.height));
  return top && { height: top.height, round: 0, step: 'precommit' };
}

/** Sorts the blocks that a lasting fault has cost by when they were missed. */

/** The onset ends so many blocks after the fault is in place. */
const ONSET_BLOCKS = 4;

/** One block, as the witness of a chain has read it. */
export interface SeenBlock {
  readonly height: number;
  readonly isSigned: boolean;
  /** Whether it has the validator's vote for no block. */
  readonly isNil: boolean;
  /** False if there is no control validator. */
  readonly hasControlMissed: boolean;
}

/** The heights that one round has cost. A block that the control has missed too is in none of the lists. */
export interface Cost {
  /** Blocks from the strike to the end of the round. */
  readonly blocks: number;
  readonly atOnset: readonly number[];
  /** After the onset, while the fault lasted. */
  readonly later: readonly number[];
  readonly onHealing: readonly number[];
}

/** The chain's latest height before the strike, after the strike, and when the healing began. */
export interface FaultHeights {
  readonly before: number;
  readonly struck: number;
  readonly healed: number;
}

export function costOf(seen: readonly SeenBlock[], { before, struck, healed }: FaultHeights): Cost {
  // Votes for the latest block are still under way, so a strike can cost that one.
  const blocks = seen.filter(({ height }) => height >= before);
  const missed = blocks.filter((each) => !each.isSigned && !each.hasControlMissed).map(({ height }) => height);
  const onsetEnd = Math.min(struck + ONSET_BLOCKS, healed);
  return {
    blocks: blocks.length,
    atOnset: missed.filter((height) => height <= onsetEnd),
    later: missed.filter((height) => height > onsetEnd && height <= healed),
    onHealing: missed.filter((height) => height > healed),
  };
}

/** Estimates the block time of a chain. It takes a quantile and not the mean, so that a halt does not change it. */

/**
 * @param intervalsMs - the last times between two heights
 * @param longerOneIn - one interval in so many may be longer than the result; 2 gives the lower median
 * @returns undefined without an interval
 */
export function blockTimeMs(intervalsMs: readonly number[], longerOneIn = 2): number | undefined {
  return intervalsMs.toSorted((a, b) => b - a)[Math.floor(intervalsMs.length / longerOneIn)];
}

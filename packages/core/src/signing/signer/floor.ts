/**
 * Floors. An operator sets a floor: the highest height, round and step that was signed elsewhere.
 */

import { compareHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { Batches } from '../storage/batches.js';
import type { MarkReporter } from './mark-reporter.js';
import type { Marks } from './marks.js';

export interface FloorDeps {
  readonly marks: Marks;
  readonly batches: Batches;
  readonly reporter: MarkReporter;
}

/**
 * Raises a lower mark to the floor. The new mark is on disk before any share of the chain leaves.
 */
export function raiseToFloor(floor: MarkRecord, { marks, batches, reporter }: FloorDeps): void {
  const mark = marks.latest(floor.chainId);
  if (mark !== undefined && compareHrs(floor, mark) <= 0) return;
  marks.move(floor);
  batches.writeMark(floor);
  reporter.changed(floor.chainId);
}

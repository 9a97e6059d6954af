/**
 * Tells a commit that lacks many validators from a usual one. Most chains have some that are always
 * away, so only the absences above the best recent commit count. Pure.
 */

import { Recent } from '../recent.js';

const FLAG_ABSENT = 1;
/** An outage that lasts longer than this becomes the usual state, so it cannot excuse our misses for ever. */
const COMMITS_MAX = 100;
/** A commit has two thirds of the power, so a tenth of the validators is much. */
const MANY_SHARE = 0.1;
const MANY_MIN = 2;

export class Turnout {
  readonly #absent = new Recent<bigint, number>(COMMITS_MAX);

  /** Takes the entries of a canonical commit. @returns whether it lacks us and many others */
  take(height: bigint, entries: readonly unknown[], hasOurs: boolean): boolean {
    const others = Math.max(0, entries.filter(isAbsent).length - (hasOurs ? 0 : 1));
    this.#absent.set(height, others);
    if (hasOurs) return false;
    const near = [...this.#absent].filter(([each]) => Math.abs(Number(each - height)) <= COMMITS_MAX);
    const usual = Math.min(...near.map(([, count]) => count));
    return others - usual >= Math.max(MANY_MIN, MANY_SHARE * entries.length);
  }
}

function isAbsent(entry: unknown): boolean {
  return typeof entry === 'object' && entry !== null && 'block_id_flag' in entry && entry.block_id_flag === FLAG_ABSENT;
}

// What a measurement gets and returns, and how its figures are written.

/**
 * @typedef {object} Options
 * @property {string} program the nodes
 * @property {string} [horcrux] the program, if it can be run
 * @property {boolean} quick only shows that it runs
 *
 * @typedef {object} Row
 * @property {string} what
 * @property {string} ours
 * @property {string} [bare]
 * @property {string} [oneKey]
 * @property {string} [horcrux]
 * @property {object} [size] a line of the sizing table
 * @property {string} [goal]
 * @property {boolean} [isMet] absent if the goal could not be judged
 */

export const BLOCK_MS = 1000;
export const FLOOD_BYTES = 1024 * 1024;

/** A figure without a sample is NaN, and meets no goal. */
export function fixed(number) {
  if (!Number.isFinite(number)) return 'none';
  return number.toFixed(number < 100 ? 1 : 0);
}

/** Missed votes are named, because a fast answer to a few is no good result. */
export function times({ p50, p99, missed }) {
  return `${fixed(p50)}/${fixed(p99)}${missed > 0 ? ` (${missed} missed)` : ''}`;
}

/** @returns {Row} whose goal is that no vote is missed. @param found a `summary` */
export function noneMissed(what, { missed, due, p99 }) {
  return { what, ours: `${missed} of ${due}, ${fixed(p99)}`, goal: '0 missed', isMet: missed === 0 };
}

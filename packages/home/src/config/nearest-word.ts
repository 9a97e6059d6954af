/** Finds the known word that is nearest to a mistyped one, by edit distance. */

import leven from 'leven';

const WORD_LENGTH_MAX = 64;

/**
 * @returns undefined if no word is near enough; at most a third of its letters may change, but two
 *   are always allowed
 */
export function nearestWord(word: string, known: readonly string[]): string | undefined {
  if (word.length > WORD_LENGTH_MAX) return undefined;
  const near = known
    .map((each) => ({ each, distance: leven(word.toLowerCase(), each.toLowerCase()) }))
    .filter(({ each, distance }) => distance <= Math.max(2, Math.floor(each.length / 3)));
  return near.sort((a, b) => a.distance - b.distance)[0]?.each;
}

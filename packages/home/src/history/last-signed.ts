/** Finds the last signatures of chains, for a start and for a recovery. */

import type { HistoryEntry } from './event.js';
import { CHAIN, HeightIndex } from './height-index.js';
import { checkLine } from './newer.js';
import { parseEntry } from './reader.js';
import { linesOf, listSegments } from './segments.js';

/** A signature that a node has got. */
type SignedEntry = Extract<HistoryEntry, { kind: 'signed' }>;

/**
 * It reads no file twice.
 *
 * @param filesMax - only so many of the newest files are read; default all
 * @returns the last signatures of each chain, newest first, and at most `count`. All have the same
 *   reset number
 * @throws Problem `NEWER_RELEASE` if an event among them may be a signature that this release cannot read
 */
export async function lastSignedOfEach(
  directory: string,
  chains: readonly string[],
  count: number,
  filesMax?: number,
): Promise<Map<string, SignedEntry[]>> {
  const all = new Map(chains.map((chain): [string, SignedEntry[]] => [chain, []]));
  /** The chains that lack signatures, by their id as it stands in a line. */
  const wanted = new Map(chains.map((chain) => [JSON.stringify(chain), chain]));
  const index = new HeightIndex(directory);
  for (const segment of (await listSegments(directory)).reverse().slice(0, filesMax)) {
    if (wanted.size === 0) break;
    const summary = await index.summaryOf(segment);
    if (summary !== undefined && ![...wanted.values()].some((chain) => summary.of(chain)?.hasSigned)) continue;
    for (const line of (await linesOf(segment)).reverse()) {
      if (wanted.size === 0) break;
      const newer = checkLine(line, `a part of ${segment.path}`);
      if (newer !== undefined) throw newer;
      const id = CHAIN.exec(line)?.[1] ?? '';
      const entry = wanted.has(id) ? parseEntry(line) : undefined;
      if (entry?.kind !== 'signed') continue;
      const found = all.get(entry.chain) ?? [];
      const isOfThisReset = entry.reset === (found[0] ?? entry).reset;
      if (isOfThisReset) found.push(entry);
      if (!isOfThisReset || found.length === count) wanted.delete(id);
    }
  }
  return all;
}

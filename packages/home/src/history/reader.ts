/** Reads a history, also while it is written. */

import { isProblem } from '@quorumsign/base';
import { jsonIn } from '../files/json.js';
import { type HistoryEntry, historyEntrySchema } from './event.js';
import { HeightIndex } from './height-index.js';
import { checkLine, type OnNewer, reportNewer } from './newer.js';
import { hashOfLine, headOf, linesOf, listSegments, orDamaged, type Segment } from './segments.js';

/** @returns the entries from a moment on, oldest first; unreadable lines are left out */
export async function* readHistory(directory: string, since: Date, onNewer?: OnNewer): AsyncGenerator<HistoryEntry> {
  const index = new HeightIndex(directory);
  const wanted: Segment[] = [];
  for (const segment of (await listSegments(directory)).reverse()) {
    wanted.push(segment);
    const beginMs = (await index.summaryOf(segment))?.fromMs ?? (await beginMsOf(segment));
    if (beginMs < since.getTime()) break;
  }
  // One file at a time, because an hour of a full cluster does not fit into memory.
  for (const segment of wanted.reverse()) {
    const lines = (await linesOf(segment).catch(orDamaged)) ?? [];
    reportNewer(lines, segment.path, onNewer);
    yield* parseLines(lines).filter(({ at }) => Date.parse(at) >= since.getTime());
  }
}

/** NaN if it is not known. */
async function beginMsOf(segment: Segment): Promise<number> {
  return Date.parse(parseLines((await headOf(segment).catch(orDamaged)) ?? [])[0]?.at ?? '');
}

/**
 * @returns the time of the oldest entry, and whether it is the first that was ever written;
 *   undefined for an empty history
 * @throws Problem `NEWER_RELEASE` if it begins with nothing but events of a newer release
 */
export async function historyBegin(directory: string): Promise<{ at: Date; isComplete: boolean } | undefined> {
  const [oldest] = await listSegments(directory);
  if (oldest === undefined) return undefined;
  const lines = await headOf(oldest);
  const [entry] = parseLines(lines);
  const newer = entry === undefined ? checkLine(lines[0] ?? '', oldest.path) : undefined;
  if (newer !== undefined) throw newer;
  return entry && { at: new Date(entry.at), isComplete: entry.n === 1 };
}

export interface Verified {
  readonly entries: number;
  /** Undefined for an empty history. */
  readonly since: string | undefined;
  /** Describes the changed or removed lines, and each file with lines of a newer release. */
  readonly problems: readonly string[];
}

/** Compares each line with the hash that the next one has of it. */
export async function verifyHistory(directory: string): Promise<Verified> {
  const problems: string[] = [];
  let before: { readonly n: number; readonly hash: string } | undefined;
  let since: string | undefined;
  let entries = 0;
  for (const segment of await listSegments(directory)) {
    const lines = await linesOf(segment).catch((error: unknown) => {
      if (!isProblem(error, 'HISTORY_DAMAGED')) throw error;
      problems.push(error.text);
      return [];
    });
    // Such a line is not vouched for. Its hash is still compared with the line after it.
    reportNewer(lines, segment.path, ({ message }) => problems.push(message));
    for (const [index, line] of lines.entries()) {
      const entry = parseEntry(line);
      const isNewer = entry === undefined && checkLine(line, segment.path) !== undefined;
      entries++;
      if (entry === undefined && !isNewer)
        problems.push(`${segment.path}: a line after entry ${before?.n ?? 0} is not readable`);
      if (entry !== undefined) {
        since ??= entry.at;
        const expected = (before?.n ?? entry.n - 1) + 1;
        if (entry.n > expected) problems.push(`entries ${expected} to ${entry.n - 1} are missing`);
        else if (entry.n < expected) problems.push(`entry ${entry.n} follows entry ${expected - 1}`);
        else if (before !== undefined && entry.after !== before.hash) problems.push(`entry ${before.n} was changed`);
      }
      // The history may begin with such lines, when older files were removed.
      before = { n: entry?.n ?? (before?.n ?? segment.first + index - 1) + 1, hash: hashOfLine(line) };
    }
  }
  return { entries, since, problems };
}

/** @returns undefined for a line that is no entry of this release; `verifyHistory` reports it */
export function parseEntry(line: string): HistoryEntry | undefined {
  if (checkLine(line, '') !== undefined) return undefined;
  return historyEntrySchema.safeParse(jsonIn(line)).data;
}

/** The entries among these lines. */
export function parseLines(lines: readonly string[]): HistoryEntry[] {
  return lines.flatMap((line) => parseEntry(line) ?? []);
}

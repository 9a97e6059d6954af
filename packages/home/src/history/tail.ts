/** Reads a history in pieces, from any entry to its growing end. */

import { open } from 'node:fs/promises';
import { orMissing } from '../files/problems.js';
import { parseEntry } from './reader.js';
import { contentOf, hashOfLine, linesOf, listSegments, orDamaged, type Segment } from './segments.js';

/** An entry that is known: its number, and the hash of its line. */
export interface Place {
  readonly n: number;
  readonly hash: string;
}

export interface Line extends Place {
  /** The JSON text of the entry. */
  readonly text: string;
}

export class HistoryTail {
  readonly #directory: string;
  /** The file being read, and the offset in bytes up to which it was read. */
  #at: { readonly segment: Segment; readonly offset: number; readonly next: number } | undefined;
  #lines: Line[] = [];

  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Goes to the first line that comes at least `entries` before the end, or to the first of all.
   */
  async seekEnd(entries: number): Promise<void> {
    const segments = await listSegments(this.#directory);
    const wanted = (segments.at(-1)?.first ?? 1) - entries;
    this.#goTo(segments.findLast(({ first }) => first <= wanted) ?? segments[0], 0);
  }

  /**
   * Goes to the line after an entry that this history once had. A loss of power may have taken its
   * last lines. Then it goes to the first line from `since` on, when the history was opened again.
   */
  async seek(after: Place, since: Date): Promise<void> {
    const segments = await listSegments(this.#directory);
    const holding = segments.findLast(({ first }) => first <= after.n);
    if (holding === undefined) {
      // It was removed, because the history has a limit.
      this.#goTo(segments[0], 0);
      return;
    }
    const lines = (await linesOf(holding).catch(orDamaged)) ?? [];
    const line = lines[after.n - holding.first];
    if (line !== undefined && hashOfLine(line) === after.hash) {
      this.#goTo(holding, after.n - holding.first + 1, lines);
      return;
    }
    for (const segment of segments.reverse()) {
      const all = (await linesOf(segment).catch(orDamaged)) ?? [];
      const isBefore = (text: string) => Date.parse(parseEntry(text)?.at ?? '') < since.getTime();
      const count = all.findLastIndex(isBefore) + 1;
      this.#goTo(segment, count, all);
      if (count > 0) return;
    }
  }

  /** @param count - lines of this file that are left out */
  #goTo(segment: Segment | undefined, count: number, lines: readonly string[] = []): void {
    const offset = lines.slice(0, count).reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0);
    this.#lines = [];
    this.#at = segment && { segment, offset, next: segment.first + count };
  }

  /** @returns the next lines, at most `count`; none at the end of the history */
  async next(count: number): Promise<Line[]> {
    if (this.#lines.length === 0) await this.#read();
    return this.#lines.splice(0, count);
  }

  /** Reads what was added to the file, or begins the next one. */
  async #read(): Promise<void> {
    const { segment, offset, next } = this.#at ?? {};
    const added = segment === undefined ? undefined : await readFrom(segment, offset ?? 0);
    if (segment !== undefined && added !== undefined && added.length > 0) {
      let n = next ?? segment.first;
      this.#lines = added
        .toString('utf8')
        .split('\n')
        .slice(0, -1)
        .map((text) => ({ n: n++, text, hash: hashOfLine(text) }));
      this.#at = { segment, offset: (offset ?? 0) + added.length, next: n };
      return;
    }
    // The file was read to its end, or an outage lasted so long that it was removed.
    const isFollowing = ({ first }: Segment) => first >= (next ?? 0) && first !== segment?.first;
    const following = (await listSegments(this.#directory)).find(isFollowing);
    if (following === undefined) return;
    // Its last lines may have come since the read above.
    if (segment !== undefined && (await readFrom(segment, offset ?? 0))?.length) return this.#read();
    this.#goTo(following, 0);
    await this.#read();
  }
}

/** @returns the complete lines from `offset` on; none if the file is gone or damaged */
async function readFrom(segment: Segment, offset: number): Promise<Buffer | undefined> {
  await using file = await open(segment.path).catch(orMissing);
  if (file === undefined) {
    const content = await contentOf(segment).catch(orDamaged);
    return content?.subarray(offset, content.lastIndexOf('\n') + 1);
  }
  const { size } = await file.stat();
  const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.max(0, size - offset)), 0, undefined, offset);
  return buffer.subarray(0, buffer.subarray(0, bytesRead).lastIndexOf('\n') + 1);
}

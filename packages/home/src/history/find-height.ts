/** Finds the events of one height, for `explain`. It runs on the thread that signs, in short steps. */

import { isProblem } from '@quorumsign/base';
import { type HistoryEntry, isRequest } from './event.js';
import { HEIGHT, HeightIndex, type Summary } from './height-index.js';
import { type OnNewer, reportNewer } from './newer.js';
import { parseLines } from './reader.js';
import { contentOf, headOf, listSegments, type Segment, slicesOf } from './segments.js';

/** Most entries of an answer. A height has some ten. */
const FOUND_MAX = 200;
/** Of the requests for an earlier height, so many of the first and of the last are kept. */
const ENDS_MAX = 20;
/** A halted chain may be asked for one height for days. Other cosigners wait only 4 s. */
export const PACKED_FILES_MAX = 16;

/** From one moment to another, both included. */
export interface Span {
  readonly from: Date;
  readonly to: Date;
}

interface Wanted {
  readonly chain: string;
  readonly height: bigint;
  readonly span: Span | undefined;
}

/** What a file means for a search. */
interface Glance {
  readonly isNeeded: boolean;
  /** Older files have nothing more. */
  readonly isLast: boolean;
  /** The height with which it begins. */
  readonly begin: bigint | undefined;
}

/**
 * The requests for a height and for its neighbours, and what else happened in a span.
 *
 * @param onLeftOut - is told why a packed file was not searched
 * @returns oldest first
 */
export async function findHeight(
  directory: string,
  wanted: Wanted,
  onNewer?: OnNewer,
  onLeftOut?: (reason: string) => void,
): Promise<HistoryEntry[]> {
  const index = new HeightIndex(directory);
  let [requests, others]: [HistoryEntry[], HistoryEntry[]] = [[], []];
  let nextBegin: bigint | undefined;
  let unpacked = 0;
  for (const segment of (await listSegments(directory)).reverse()) {
    try {
      const summary = await index.summaryOf(segment);
      const glance = summary ? bySummary(summary, wanted) : await byHead(segment, wanted, nextBegin);
      nextBegin = glance.begin ?? nextBegin;
      if (segment.isPacked && (glance.isNeeded || summary === undefined) && ++unpacked > PACKED_FILES_MAX) {
        onLeftOut?.(`${segment.path} and older files were not searched, because too many may have this height`);
        break;
      }
      if (glance.isNeeded) {
        const found = await search(segment, wanted, onNewer);
        requests = [...found.filter(isRequest), ...requests];
        others = [...found.filter((entry) => !isRequest(entry)), ...others];
      }
      if (glance.isLast) break;
    } catch (error) {
      if (!isProblem(error, 'HISTORY_DAMAGED') || onLeftOut === undefined) throw error;
      onLeftOut(error.text);
    }
  }
  // Requests come first, and of too many the first and the last. After a reset of the chain, days
  // of other events may lie between them.
  const kept =
    requests.length <= FOUND_MAX ? requests : [...requests.slice(0, FOUND_MAX / 2), ...requests.slice(-FOUND_MAX / 2)];
  return [...kept, ...others].slice(0, FOUND_MAX).sort((a, b) => a.n - b.n);
}

/**
 * The requests for the last height below this one that a node asked for, however far below.
 *
 * @returns oldest first; of many, the first and the last
 */
export async function findBefore(
  directory: string,
  { chain, height }: Omit<Wanted, 'span'>,
  onLeftOut: (reason: string) => void,
): Promise<HistoryEntry[]> {
  const below = await heightBelow(directory, { chain, height, span: undefined }, onLeftOut);
  if (below === undefined) return [];
  const near = await findHeight(directory, { chain, height: below, span: undefined }, undefined, onLeftOut);
  return near
    .filter((entry) => isRequest(entry) && BigInt(entry.height) === below)
    .filter((_, at, all) => at < ENDS_MAX || at >= all.length - ENDS_MAX);
}

/** The highest lower height, in the newest file that has one. */
async function heightBelow(
  directory: string,
  wanted: Wanted,
  onLeftOut: (reason: string) => void,
): Promise<bigint | undefined> {
  const index = new HeightIndex(directory);
  let nextBegin: bigint | undefined;
  let unpacked = 0;
  for (const segment of (await listSegments(directory)).reverse()) {
    const summary = await index.summaryOf(segment);
    if (summary && !summary.of(wanted.chain)?.runs.some(([low]) => low < wanted.height)) continue;
    if (segment.isPacked && ++unpacked > PACKED_FILES_MAX) break;
    try {
      const glance = summary ? undefined : await byHead(segment, wanted, nextBegin);
      nextBegin = glance?.begin ?? nextBegin;
      const found = glance?.isNeeded === false ? undefined : await highestBelow(segment, wanted);
      if (found !== undefined) return found;
    } catch (error) {
      if (!isProblem(error, 'HISTORY_DAMAGED')) throw error;
      onLeftOut(error.text);
    }
  }
  return undefined;
}

async function highestBelow(segment: Segment, { chain, height }: Wanted): Promise<bigint | undefined> {
  const ofChain = `"chain":${JSON.stringify(chain)}`;
  let highest: bigint | undefined;
  for await (const lines of slicesOf(await contentOf(segment)))
    for (const line of lines.filter((each) => each.includes(ofChain))) {
      const found = BigInt(HEIGHT.exec(line)?.[1] ?? height);
      if (found < height && found > (highest ?? -1n)) highest = found;
    }
  return highest;
}

function bySummary(summary: Summary, { chain, height, span }: Wanted): Glance {
  const runs = summary.of(chain)?.runs ?? [];
  const isInSpan = span !== undefined && summary.fromMs <= span.to.getTime() && summary.toMs >= span.from.getTime();
  const isBefore = runs.length > 0 && runs.every(([, high]) => high < height - 1n);
  return {
    isNeeded: runs.some(([low, high]) => low <= height + 1n && high >= height - 1n) || (isInSpan && summary.hasOthers),
    isLast: isBefore && (span === undefined || summary.fromMs < span.from.getTime()),
    begin: runs[0]?.[0],
  };
}

/**
 * The heights of a chain rise. So later files have only higher ones, and older files only lower
 * ones. But a chain may begin again: in the newest file, or in one after which the heights are lower.
 */
async function byHead(
  segment: Segment,
  { chain, height, span }: Wanted,
  nextBegin: bigint | undefined,
): Promise<Glance> {
  const ofChain = `"chain":${JSON.stringify(chain)}`;
  const first = (await headOf(segment)).find((line) => line.includes(ofChain));
  const [begins] = parseLines(first === undefined ? [] : [first]).filter(isRequest);
  if (begins === undefined) return { isNeeded: true, isLast: false, begin: undefined };
  const [begin, beginMs] = [BigInt(begins.height), Date.parse(begins.at)];
  const isLater = nextBegin !== undefined && nextBegin >= begin && begin > height + 1n;
  return {
    isNeeded: !(isLater && (span === undefined || beginMs > span.to.getTime())),
    isLast: begin < height - 1n && (span === undefined || beginMs < span.from.getTime()),
    begin,
  };
}

async function search(
  segment: Segment,
  { chain, height, span }: Wanted,
  onNewer: OnNewer | undefined,
): Promise<HistoryEntry[]> {
  const ofChain = `"chain":${JSON.stringify(chain)}`;
  const heights = [height - 1n, height, height + 1n].map((each) => `"height":"${each}"`);
  const mayMatter = (line: string): boolean =>
    line.includes(ofChain)
      ? heights.some((text) => line.includes(text))
      : span !== undefined && !line.includes('"height":"');
  const isInSpan = ({ at }: HistoryEntry): boolean =>
    span !== undefined && Date.parse(at) >= span.from.getTime() && Date.parse(at) <= span.to.getTime();
  const found: HistoryEntry[] = [];
  for await (const lines of slicesOf(await contentOf(segment))) {
    reportNewer(lines, segment.path, onNewer);
    const entries = parseLines(lines.filter(mayMatter));
    found.push(...entries.filter((entry) => (isRequest(entry) ? entry.chain === chain : isInSpan(entry))));
  }
  return found;
}

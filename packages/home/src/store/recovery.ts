/**
 * Reads a store and says what it holds. Recovery writes nothing; `log-opening.ts` acts on the
 * result.
 *
 * Recovery begins with the newest segment whose first batch is an intact snapshot, and follows the
 * chain from there. Then it judges what is behind the end of the chain:
 *
 * - nothing: the log ended cleanly
 * - remains of a batch that was never acknowledged: a torn tail, which will be cut
 * - intact batches with higher numbers: damage, which is refused
 *
 * The store may be in use (`inspection.ts`). So each segment is read once, completely, and judged
 * by that one copy. The newest segment is read first. So the copy of an older segment is never from
 * an earlier time than that of a newer one.
 */
import { Problem } from '@quorumsign/base';
import type { ReadableDirectory } from './block-directory.js';
import { beginsWithSnapshot, ChainWalk, damaged, readSegment, type SegmentBytes } from './chain-walk.js';
import type { LogRecord, Position, StoreIdentity } from './durable-log.js';
import { formatStoreId, type SegmentHeader } from './segment-header.js';
import { listSegments, type SegmentName } from './segment-name.js';

/**
 * Blocks behind the end of the chain that must be overwritten with zeros: bytes `[start, end)` of a
 * file.
 */
export interface TailCut {
  readonly file: string;
  readonly start: number;
  readonly end: number;
}

/** What a store holds. */
export interface Recovery {
  /** Header of the segment where recovery began. */
  readonly header: SegmentHeader;
  readonly records: readonly LogRecord[];
  /** Number and CRC of the last intact batch. */
  readonly lastBatch: bigint;
  readonly chain: number;
  /** All segments found, oldest first. */
  readonly segments: readonly SegmentName[];
  /** Segments after the one in which the chain ends. They hold nothing that was acknowledged. */
  readonly behind: readonly SegmentName[];
  readonly cut: TailCut | undefined;
  readonly tornTail: string | undefined;
}

/**
 * Recovers what a directory holds.
 *
 * @throws Problem `STORE_MISSING`, `STORE_VERSION`, `STORE_DAMAGED`, `STORE_IO`
 */
export async function recoverLog(directory: ReadableDirectory): Promise<Recovery> {
  const segments = listSegments(await directory.list());
  if (segments.length === 0) throw new Problem('STORE_MISSING', `there is no store in ${directory.path}`);
  const { header, loaded } = await loadFromBase(directory, segments);
  const walk = new ChainWalk(loaded[0], header);
  for (const segment of loaded) walk.follow(segment);
  let cutEnd = 0;
  const remains: string[] = [];
  for (const segment of loaded) {
    if (segment.sequence < walk.end.sequence) continue;
    const start = segment.sequence === walk.end.sequence ? walk.end.offset : 0;
    const dirtyEnd = walk.checkBehind(segment, start);
    if (dirtyEnd > 0) remains.push(`${segment.file} bytes ${start} to ${dirtyEnd}`);
    if (start > 0) cutEnd = dirtyEnd;
  }
  const behind = segments.filter(({ sequence }) => sequence > walk.end.sequence);
  return {
    header,
    records: walk.records,
    lastBatch: walk.next - 1n,
    chain: walk.chain,
    segments,
    behind,
    cut: cutEnd > 0 ? { file: walk.end.file, start: walk.end.offset, end: cutEnd } : undefined,
    tornTail: remains.length > 0 ? describeTornTail(walk, remains) : undefined,
  };
}

/** The log position that recovery reached. */
export function recoveredPosition(recovery: Recovery): Position {
  return { storeId: formatStoreId(recovery.header.storeId), batches: recovery.lastBatch };
}

/** Refuses the store of another cluster or cosigner. @throws Problem `STORE_FOREIGN` */
export function checkOwner(found: StoreIdentity, expected: StoreIdentity): void {
  for (const field of ['cluster', 'cosigner'] as const) {
    if (found[field] === expected[field]) continue;
    throw new Problem('STORE_FOREIGN', `this store belongs to ${field} ${found[field]}, not to ${expected[field]}`);
  }
}

/** The segments from the one where recovery begins, oldest first. */
interface Loaded {
  readonly header: SegmentHeader;
  readonly loaded: readonly [SegmentBytes, ...SegmentBytes[]];
}

async function loadFromBase(directory: ReadableDirectory, segments: readonly SegmentName[]): Promise<Loaded> {
  const newer: SegmentBytes[] = [];
  for (const name of [...segments].reverse()) {
    const segment = readSegment(name, await directory.readAll(name.file));
    const { header } = segment;
    if (header !== undefined && beginsWithSnapshot(segment)) return { header, loaded: [segment, ...newer] };
    newer.unshift(segment);
  }
  // A store always has a segment with a synced snapshot. If none is intact, one was damaged after
  // its sync.
  const oldest = segments[0] ?? { file: directory.path, sequence: 0 };
  throw damaged(oldest, 0, 'a segment that begins with an intact snapshot', 'none in the whole store');
}

function describeTornTail(walk: ChainWalk, remains: readonly string[]): string {
  return (
    `the log ends in ${walk.end.file} at byte ${walk.end.offset}: instead of batch ${walk.next} there is ${walk.end.found}. ` +
    `Cut as never acknowledged: ${remains.join(', ')}`
  );
}

/**
 * The half of recovery without side effects. It follows the chain of batches through the bytes of
 * the segments. Then it looks behind the end of the chain for batches that must not be there.
 *
 * Batch n + 1 is written only after batch n is synced. So a crash can tear only one batch, and
 * nothing is written after it. If a batch or segment header with a higher number is intact behind a
 * broken batch, the broken one had been synced. That is damage. For the very last batch, the log
 * alone cannot tell damage from a torn write.
 */
import { checkVersion, Problem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import { chainSeed, isZero, parseBatch } from './batch.js';
import { BLOCK_BYTES, copyOf } from './block-directory.js';
import type { LogRecord } from './durable-log.js';
import { SEGMENT_BYTES_MIN } from './limits.js';
import { decodeSegmentHeader, FORMAT_VERSION, type SegmentHeader } from './segment-header.js';
import type { SegmentName } from './segment-name.js';

/** One segment as read from the disk. */
export interface SegmentBytes extends SegmentName {
  readonly bytes: Uint8Array;
  /** Undefined if the first block is not an intact header. */
  readonly header: SegmentHeader | undefined;
}

/** Where a chain ends, and what is there instead of the next batch. */
export interface ChainEnd extends SegmentName {
  readonly offset: number;
  readonly found: string;
}

/**
 * Checks a segment's length and first block.
 *
 * @throws Problem `STORE_VERSION`; `STORE_DAMAGED` if the file was cut short, or is not the one
 *   that its name says
 */
export function readSegment(name: SegmentName, bytes: Uint8Array): SegmentBytes {
  // The version comes first, because a newer release may give its segments other lengths.
  const verdict = decodeSegmentHeader(bytes);
  if (verdict.kind === 'unsupported') {
    const older = `${name.file}: expected format version ${FORMAT_VERSION}, found ${verdict.version}; start the release that wrote it`;
    throw new Problem('STORE_VERSION', checkVersion('storeFile', verdict.version, name.file)?.text ?? older);
  }
  if (bytes.length < SEGMENT_BYTES_MIN || bytes.length % BLOCK_BYTES !== 0) {
    throw damaged(name, bytes.length, 'a whole segment', 'the end of the file');
  }
  if (verdict.kind === 'broken') return { ...name, bytes, header: undefined };
  const { header } = verdict;
  if (header.sequence !== name.sequence) {
    throw damaged(name, 0, `the header of segment ${name.sequence}`, `that of segment ${header.sequence}`);
  }
  if (header.segmentBytes !== bytes.length) {
    throw damaged(name, bytes.length, `a file of ${header.segmentBytes} bytes`, `one of ${bytes.length}`);
  }
  return { ...name, bytes, header };
}

/**
 * Whether recovery can begin with this segment: its first batch must be an intact snapshot.
 *
 * @throws Problem `STORE_DAMAGED` if a root segment has no intact snapshot, because it gets its
 *   name only after its snapshot is synced
 */
export function beginsWithSnapshot(segment: SegmentBytes): boolean {
  const { header } = segment;
  if (header === undefined) return false;
  const seed = chainSeed(header.storeId, segment.sequence, BLOCK_BYTES);
  const verdict = parseBatch(segment.bytes, BLOCK_BYTES, seed);
  if (verdict.kind === 'intact') return verdict.batch.snapshot;
  if (header.root) throw damaged(segment, BLOCK_BYTES, 'the snapshot that begins this segment', verdict.found);
  return false;
}

/** Follows the chain from a base segment on and collects the records. */
export class ChainWalk {
  /** Records from the newest snapshot on. Payloads are copies. */
  records: LogRecord[] = [];
  /** Number of the batch that would come next. */
  next: bigint;
  /** CRC of the last batch. */
  chain: number;
  end: ChainEnd;
  readonly #storeId: Uint8Array;

  constructor(base: SegmentName, header: SegmentHeader) {
    this.next = header.firstBatch;
    this.chain = header.chain;
    this.#storeId = header.storeId;
    this.end = { ...base, offset: BLOCK_BYTES, found: 'nothing' };
  }

  /**
   * Reads a segment's batches if the segment continues the chain; otherwise does nothing.
   *
   * @throws Problem `STORE_DAMAGED`
   */
  follow(segment: SegmentBytes): void {
    const { header, bytes } = segment;
    if (header === undefined || header.firstBatch !== this.next || header.chain !== this.chain) return;
    if (!equalBytes(header.storeId, this.#storeId))
      throw damaged(segment, 0, 'a segment of one store', 'that of another');
    let offset = BLOCK_BYTES;
    for (;;) {
      const verdict = parseBatch(bytes, offset, chainSeed(this.#storeId, segment.sequence, offset));
      if (verdict.kind === 'broken') {
        this.end = { file: segment.file, sequence: segment.sequence, offset, found: verdict.found };
        return;
      }
      const { batch } = verdict;
      if (batch.number !== this.next || batch.previousCrc !== this.chain) {
        throw damaged(
          segment,
          offset,
          `batch ${this.next} behind ${this.chain}`,
          `batch ${batch.number} behind ${batch.previousCrc}`,
        );
      }
      if (batch.snapshot) this.records = [];
      for (const { type, payload } of batch.records) this.records.push({ type, payload: copyOf(payload) });
      this.next += 1n;
      this.chain = batch.crc;
      offset += batch.paddedBytes;
    }
  }

  /**
   * Looks behind the end of the chain, from `offset` of a segment.
   *
   * @returns where the last block that is not zero ends, counted from the start of the file; 0 if
   *   all are zero
   * @throws Problem `STORE_DAMAGED` if a batch or header with a higher number than the missing
   *   one is intact there
   */
  checkBehind(segment: SegmentBytes, offset: number): number {
    const { header, bytes } = segment;
    if (offset === 0 && header !== undefined && header.firstBatch > this.next) {
      throw this.#synced(`segment ${segment.sequence} begins with batch ${header.firstBatch}`);
    }
    let dirtyEnd = 0;
    for (let at = offset; at < bytes.length; at += BLOCK_BYTES) {
      if (isZero(bytes, at, at + BLOCK_BYTES)) continue;
      dirtyEnd = at + BLOCK_BYTES;
      const verdict = parseBatch(bytes, at, chainSeed(this.#storeId, segment.sequence, at));
      if (verdict.kind === 'intact' && verdict.batch.number > this.next) {
        throw this.#synced(`batch ${verdict.batch.number} is intact in ${segment.file} at byte ${at}`);
      }
    }
    return dirtyEnd;
  }

  #synced(evidence: string): Problem {
    return damaged(this.end, this.end.offset, `batch ${this.next}`, `${this.end.found}, and yet ${evidence}`);
  }
}

/** An error that names a place in a segment. */
export function damaged(name: SegmentName, offset: number, expected: string, found: string): Problem {
  return new Problem('STORE_DAMAGED', `${name.file}, byte ${offset}: expected ${expected}, found ${found}`);
}

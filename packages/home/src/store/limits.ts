/**
 * All limits of the log in one place. An argument beyond a limit is refused with `STORE_LIMIT`, and
 * nothing is queued.
 */
import { Problem } from '@quorumsign/base';
import { BLOCK_BYTES } from './block-directory.js';

/**
 * Most bytes of one `append`: 32 MiB, about two of the largest records. Each record counts with its
 * header ({@link RECORD_HEADER_BYTES}).
 */
export const APPEND_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Most bytes queued and not yet synced: 64 MiB. A disk that falls this far behind will not catch
 * up.
 */
export const QUEUE_BYTES_MAX = 64 * 1024 * 1024;

/** Most bytes of one snapshot: 256 MiB. Real ones are some kilobytes. */
export const SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Most bytes of a snapshot and everything appended since: 1 GiB. Opening holds all of it in memory
 * and writes it as one batch.
 */
export const LOG_BYTES_MAX = 1024 * 1024 * 1024;

/** Default length of a new segment: 16 MiB, about four thousand batches. */
export const SEGMENT_BYTES_DEFAULT = 16 * 1024 * 1024;

/** Shortest segment: the header and one batch of one block. Useful only in tests. */
export const SEGMENT_BYTES_MIN = 2 * BLOCK_BYTES;

/**
 * Longest segment that a caller may ask for: 1 GiB. A segment is made longer if a snapshot does not
 * fit.
 */
const SEGMENT_BYTES_MAX = 1024 * 1024 * 1024;

/** Options for opening or creating a log. */
export interface LogOptions {
  /**
   * Length of new segments in bytes, whole blocks; default 16 MiB. Shorter segments waste syncs on
   * new segments. Longer ones make opening slower.
   */
  readonly segmentBytes?: number;
  /**
   * A snapshot is due when this many bytes were appended since the last one. Default: three
   * quarters of a segment.
   */
  readonly snapshotAfterBytes?: number;
}

/** {@link LogOptions} with defaults filled in. @throws Problem `STORE_LIMIT` */
export function checkLogOptions(options: LogOptions): Required<LogOptions> {
  const segmentBytes = options.segmentBytes ?? SEGMENT_BYTES_DEFAULT;
  const inRange = segmentBytes >= SEGMENT_BYTES_MIN && segmentBytes <= SEGMENT_BYTES_MAX;
  if (!inRange || segmentBytes % BLOCK_BYTES !== 0) {
    const expected = `a multiple of ${BLOCK_BYTES} from ${SEGMENT_BYTES_MIN} to ${SEGMENT_BYTES_MAX}`;
    throw new Problem('STORE_LIMIT', `the size of a segment must be ${expected}, found ${segmentBytes}`);
  }
  const snapshotAfterBytes = options.snapshotAfterBytes ?? Math.floor(segmentBytes * 0.75);
  if (!Number.isInteger(snapshotAfterBytes) || snapshotAfterBytes < 1) {
    const found = `${snapshotAfterBytes}`;
    throw new Problem('STORE_LIMIT', `the bytes between snapshots must be a whole number above 0, found ${found}`);
  }
  return { segmentBytes, snapshotAfterBytes };
}

/** Refuses `bytes` above a limit. @throws Problem `STORE_LIMIT` */
export function checkBytes(what: string, bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  throw new Problem('STORE_LIMIT', `${what}: expected at most ${bytesMax} bytes, found ${bytes}`);
}

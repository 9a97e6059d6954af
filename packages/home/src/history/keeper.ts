/** Looks after the closed files of a history: it removes the oldest, and packs the others. */

import { readFile, rename, stat, statfs, unlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants } from 'node:zlib';
import { syncNames } from '../files/private-file.js';
import { orMissing } from '../files/problems.js';
import { addToIndex, trimIndex } from './height-index.js';
import { listSegments, PACKED, type Segment } from './segments.js';

/** A cosigner stops when its store finds no room, and warns below 200 MB. */
export const FREE_BYTES_MIN = 250e6;
/** A recovery needs the last signatures, however full the disk is. */
export const KEPT_BYTES_MIN = 10e6;
/** A start and the feed for Redis read the newest files. */
const PLAIN_FILES = 2;
/** An old history is packed bit by bit, so that signing keeps its CPU. */
const PACKED_AT_ONCE = 3;
const UNFINISHED = 'packing';
/** Keys and block hashes repeat a hundred lines apart, which is too far for gzip. */
const PACKING = { params: { [constants.BROTLI_PARAM_QUALITY]: 4 }, chunkSize: 256 * 1024 };

export interface Limits {
  readonly bytesMax: number;
  /** The size to which the newest file will grow. */
  readonly segmentBytes: number;
  readonly packs: boolean;
}

export class Keeper {
  readonly #directory: string;
  readonly #freeBytes: () => Promise<number>;
  /** Of packed files, by their first entry. There are thousands, and they do not change. */
  readonly #sizes = new Map<number, number>();

  constructor(directory: string, freeBytes: () => Promise<number> = () => freeBytesAt(directory)) {
    this.#directory = directory;
    this.#freeBytes = freeBytes;
  }

  /** One call at a time. */
  async tidy(limits: Limits): Promise<void> {
    // First, because packing needs room.
    const left = await this.#removeOld(await listSegments(this.#directory), limits);
    if (!limits.packs) return;
    const plain = left.slice(0, -PLAIN_FILES).filter(({ isPacked }) => !isPacked);
    for (const segment of plain.slice(-PACKED_AT_ONCE)) await this.#pack(segment);
  }

  /** @returns the files that are left */
  async #removeOld(segments: readonly Segment[], { bytesMax, segmentBytes }: Limits): Promise<readonly Segment[]> {
    const closed = segments.slice(0, -1);
    const sizes: number[] = [];
    for (const segment of closed) sizes.push(await this.#sizeOf(segment));
    const used = sizes.reduce((sum, size) => sum + size, 0);
    const room = Math.max(KEPT_BYTES_MIN, used + (await this.#freeBytes()) - FREE_BYTES_MIN);
    let excess = used + segmentBytes - Math.min(bytesMax, room);
    let removed = 0;
    for (const { path, first } of closed) {
      if (excess <= 0) break;
      await unlink(path + PACKED).catch(orMissing);
      await unlink(path).catch(orMissing);
      this.#sizes.delete(first);
      excess -= sizes[removed++] ?? 0;
    }
    if (removed > 0) await trimIndex(this.#directory, segments[removed]?.first ?? 0);
    return segments.slice(removed);
  }

  async #sizeOf({ path, first, isPacked }: Segment): Promise<number> {
    if (!isPacked) return (await stat(path)).size;
    const size = this.#sizes.get(first) ?? (await stat(path + PACKED)).size;
    this.#sizes.set(first, size);
    return size;
  }

  /** After a crash at any point, the plain file or the packed one is whole. */
  async #pack({ path, first }: Segment): Promise<void> {
    const content = await readFile(path);
    const packed = await promisify(brotliCompress)(content, PACKING);
    const unfinished = join(this.#directory, UNFINISHED);
    await writeFile(unfinished, packed, { mode: 0o600, flush: true });
    await addToIndex(this.#directory, first, content);
    await rename(unfinished, path + PACKED);
    await syncNames(this.#directory);
    await unlink(path);
  }
}

async function freeBytesAt(directory: string): Promise<number> {
  const { bavail, bsize, blocks } = await statfs(directory);
  // Some network and FUSE file systems report no size at all.
  return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
}

/**
 * Creates and removes segment files beside the queue of batches.
 *
 * The next segment is created, zeroed and synced before it is needed, so that no signature waits
 * for it. Segments that a snapshot replaced are removed after the snapshot. A failure here ends the
 * log, like the failure of a write: a disk without room for the next segment has no room for the
 * next mark either.
 */
import { Problem } from '@quorumsign/base';
import type { BlockDirectory, BlockFile } from './block-directory.js';
import { segmentName, temporaryName } from './segment-name.js';

/** A segment open for writing. */
export interface OpenSegment {
  readonly sequence: number;
  readonly file: BlockFile;
}

/**
 * Creates a segment of zeros. It gets its name only after its whole length is synced. On return the
 * name is durable too.
 */
async function makeSegment(directory: BlockDirectory, sequence: number, sizeBytes: number): Promise<OpenSegment> {
  const name = segmentName(sequence);
  const temporary = temporaryName(name);
  await (await directory.create(temporary, sizeBytes)).close();
  return publishSegment(directory, sequence);
}

/** Renames a new segment from its temporary name to its own, durably, and opens it. */
export async function publishSegment(directory: BlockDirectory, sequence: number): Promise<OpenSegment> {
  const name = segmentName(sequence);
  await directory.rename(temporaryName(name), name.file);
  await directory.sync();
  return { sequence, file: await directory.open(name.file) };
}

/** The files of an open log. Only the batches in the active segment are written elsewhere. */
export class SegmentFiles {
  /** Called with the first failure. The log that owns this object sets it. */
  onFailure: (error: Problem) => void = () => {};
  readonly #directory: BlockDirectory;
  readonly #segmentBytes: number;
  /** Names of segments older than the active one. */
  #retired: string[] = [];
  #sequenceMax: number;
  #next: Promise<OpenSegment> | undefined;
  #failure: Problem | undefined;
  /** Tasks run one at a time. So at most one other transfer competes with the write of a mark. */
  #tasks: Promise<unknown> = Promise.resolve();

  constructor(directory: BlockDirectory, segmentBytes: number, sequenceMax: number) {
    this.#directory = directory;
    this.#segmentBytes = segmentBytes;
    this.#sequenceMax = sequenceMax;
  }

  /** Starts to create the next segment, unless that has begun. */
  prepareNext(sizeBytes = this.#segmentBytes): void {
    if (this.#next !== undefined) return;
    this.#sequenceMax += 1;
    const sequence = this.#sequenceMax;
    this.#next = this.#run(() => makeSegment(this.#directory, sequence, Math.max(sizeBytes, this.#segmentBytes)));
  }

  /**
   * The next segment, at least `sizeBytes` long. A prepared segment that is too short stays unused
   * until it is removed.
   */
  async takeNext(sizeBytes: number): Promise<OpenSegment> {
    for (;;) {
      this.prepareNext(sizeBytes);
      const next = await this.#next;
      this.#next = undefined;
      if (next === undefined) continue;
      if (next.file.sizeBytes >= sizeBytes) return next;
      this.retire(next);
    }
  }

  /** Closes a segment that will not be written any more. No write to it may be in progress. */
  retire(segment: OpenSegment): void {
    this.#retired.push(segmentName(segment.sequence).file);
    this.#runAlone(() => segment.file.close());
  }

  /**
   * Removes all retired segments. Call this only after the snapshot that replaces them is synced.
   */
  removeRetired(): void {
    const files = this.#retired;
    this.#retired = [];
    this.#runAlone(() => removeFiles(this.#directory, files));
  }

  /** @throws Problem `STORE_GONE`, `STORE_IO` */
  async assertInPlace(): Promise<void> {
    const { path } = this.#directory;
    if (!(await this.#directory.isInPlace()))
      throw new Problem(
        'STORE_GONE',
        `${path} was removed or replaced while this cosigner ran, so nothing is signed any more`,
      );
  }

  /** Waits for running tasks, closes everything and releases the lock. */
  async close(active: OpenSegment): Promise<void> {
    await this.#tasks;
    const next = this.#failure === undefined ? await this.#next : undefined;
    await next?.file.close();
    await active.file.close();
    await this.#directory.close();
  }

  #run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#tasks.then(() => {
      if (this.#failure !== undefined) throw this.#failure;
      return task();
    });
    this.#tasks = result.catch((error: Problem) => {
      this.#failure ??= error;
      this.onFailure(error);
    });
    return result;
  }

  #runAlone(task: () => Promise<void>): void {
    // `onFailure` gets the error. Nobody else waits for this task.
    this.#run(task).catch(() => undefined);
  }
}

/** Removes files, durably. */
export async function removeFiles(directory: BlockDirectory, files: readonly string[]): Promise<void> {
  for (const file of files) await directory.remove(file);
  if (files.length > 0) await directory.sync();
}

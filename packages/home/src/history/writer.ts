/**
 * Appends events to a history, in the background. It never makes its caller wait, and never throws
 * at it.
 *
 * The caller must be the only writer of the folder.
 */

import { type FileHandle, mkdir, open, rm, truncate } from 'node:fs/promises';
import { type Clock, FORMATS, type Logger, messageOf } from '@quorumsign/base';
import type { HistoryEntry, HistoryEvent } from './event.js';
import { Keeper } from './keeper.js';
import { contentOf, hashOfLine, listSegments, PACKED, type Segment, segmentAt } from './segments.js';

/**
 * Events that come within this time go into one write. A killed process loses them, and they may
 * say why a vote was missed.
 */
const COLLECT_MS = 20;
/** A write costs more than the lines in it. So under load, signatures alone wait longer. */
const BUSY_COLLECT_MS = 100;
/** A write of so many events shows load. One chain has fewer. */
const BUSY_EVENTS = 3;
/** Time between attempts while the disk takes nothing. */
const RETRY_MS = 5000;
const CLOSE_MS_MAX = 1000;
const LINE_FEED = 0x0a;
/** Events that wait for the disk; more are dropped. */
export const WAITING_MAX = 5000;
export const SEGMENT_BYTES = 4 * 1024 * 1024;

export interface HistoryWriterOptions {
  readonly directory: string;
  /** The oldest files are removed above this, and when the disk is nearly full. */
  readonly bytesMax: number;
  /** Compresses closed files. Default false. */
  readonly packs?: boolean;
  /** Default {@link SEGMENT_BYTES}. */
  readonly segmentBytes?: number;
}

export interface HistoryWriterDeps {
  readonly clock: Clock;
  readonly date: () => Date;
  readonly logger: Pick<Logger, 'warn' | 'info'>;
  /** Called when new entries are in the files. */
  readonly written?: () => void;
  /** Default: what the file system says. */
  readonly freeBytes?: () => Promise<number>;
}

interface Waiting {
  readonly at: string;
  readonly event: HistoryEvent;
}

/** The end of the chain. */
interface End {
  /** Number of the next line. */
  readonly next: number;
  readonly after: string;
}

export class HistoryWriter {
  #options: HistoryWriterOptions;
  readonly #deps: HistoryWriterDeps;
  readonly #waiting: Waiting[] = [];
  readonly #keeper: Keeper;
  #tidying: Promise<void> = Promise.resolve();
  #tidyProblem: string | undefined;
  #isBusy = false;
  #dropped = 0;
  #end: End | undefined;
  #file: { readonly handle: FileHandle; bytes: number } | undefined;
  #writing: Promise<void> = Promise.resolve();
  #cancelTimer: (() => void) | undefined;
  #dueMs = 0;
  #isFailing = false;
  #isClosed = false;

  constructor(options: HistoryWriterOptions, deps: HistoryWriterDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#keeper = new Keeper(options.directory, deps.freeBytes);
  }

  /** They count from the next file on. */
  setLimits(limits: Pick<HistoryWriterOptions, 'bytesMax' | 'packs'>): void {
    this.#options = { ...this.#options, ...limits };
  }

  add(event: HistoryEvent): void {
    if (this.#isClosed) return;
    if (this.#waiting.length >= WAITING_MAX) {
      this.#dropped++;
      return;
    }
    this.#waiting.push({ at: this.#deps.date().toISOString(), event });
    this.#writeAfter(this.#isBusy && event.kind === 'signed' ? BUSY_COLLECT_MS : COLLECT_MS);
  }

  /** Writes what waits, if the disk takes it soon, and closes the file. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimer?.();
    await new Promise<void>((resolve) => {
      // A disk that hangs must not keep the process from ending.
      const cancel = this.#deps.clock.setTimer(CLOSE_MS_MAX, resolve);
      const done = () => {
        cancel();
        resolve();
      };
      this.#write()
        .then(() => this.#closeFile())
        .then(() => this.#tidying)
        .then(done, done);
    });
  }

  #writeAfter(ms: number): void {
    const dueMs = this.#deps.clock.nowMs() + ms;
    // The earlier time counts, but no event hurries the next attempt on a failing disk.
    if (this.#cancelTimer !== undefined && (this.#dueMs <= dueMs || this.#isFailing)) return;
    this.#cancelTimer?.();
    this.#dueMs = dueMs;
    this.#cancelTimer = this.#deps.clock.setTimer(ms, () => {
      this.#cancelTimer = undefined;
      void this.#write();
    });
  }

  #write(): Promise<void> {
    this.#writing = this.#writing.then(async () => {
      try {
        this.#isBusy = this.#waiting.length >= BUSY_EVENTS;
        // Events that come during this write have set a timer of their own.
        if (this.#waiting.length > 0) await this.#append();
        this.#worksAgain();
      } catch (error) {
        await this.#failed(error);
      }
    });
    return this.#writing;
  }

  /** Writes everything that waits now, in one piece. */
  async #append(): Promise<void> {
    const file = await this.#openFile();
    const count = this.#waiting.length;
    let { next, after } = this.#end ?? { next: 1, after: '' };
    let text = '';
    for (const { at, event } of this.#waiting.slice(0, count)) {
      const line = lineOf({ n: next++, at, after }, event);
      after = hashOfLine(line);
      text += `${line}\n`;
    }
    const bytes = Buffer.from(text);
    await file.handle.appendFile(bytes);
    file.bytes += bytes.length;
    this.#end = { next, after };
    this.#waiting.splice(0, count);
    this.#deps.written?.();
  }

  async #openFile(): Promise<{ readonly handle: FileHandle; bytes: number }> {
    const { directory, segmentBytes = SEGMENT_BYTES } = this.#options;
    if (this.#file !== undefined && this.#file.bytes < segmentBytes) return this.#file;
    await this.#closeFile();
    await mkdir(directory, { recursive: true, mode: 0o700 });
    // After a failure, the last line may be there by half.
    const last = await findEnd(directory);
    this.#end = last ?? this.#end ?? { next: 1, after: '' };
    const isNew = last === undefined || last.isPacked || last.bytes >= segmentBytes;
    const { path } = isNew ? segmentAt(directory, this.#end.next) : last;
    try {
      this.#file = { handle: await open(path, 'a', 0o600), bytes: isNew ? 0 : last.bytes };
      return this.#file;
    } finally {
      // Also if the disk was too full for a new file.
      this.#tidy();
    }
  }

  /** In the background, because packing takes longer than events may wait. */
  #tidy(): void {
    const { bytesMax, packs = false, segmentBytes = SEGMENT_BYTES } = this.#options;
    this.#tidying = this.#tidying
      .then(() => this.#keeper.tidy({ bytesMax, packs, segmentBytes }))
      .then(() => undefined, messageOf)
      .then((reason) => {
        if (reason !== undefined && this.#tidyProblem === undefined)
          this.#deps.logger.warn({ reason }, 'old files of the history cannot be packed or removed; check its disk');
        this.#tidyProblem = reason;
      });
  }

  async #closeFile(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.handle.close();
  }

  #worksAgain(): void {
    if (this.#isFailing) this.#deps.logger.info({ dropped: this.#dropped }, 'the history is written again');
    this.#isFailing = false;
    if (this.#dropped === 0) return;
    const events = this.#dropped;
    this.#dropped = 0;
    this.add({ kind: 'gap', events });
  }

  async #failed(error: unknown): Promise<void> {
    const reason = messageOf(error);
    if (!this.#isFailing)
      this.#deps.logger.warn({ reason }, 'the history cannot be written; signing goes on without it');
    this.#isFailing = true;
    // The next attempt looks at the file again.
    await this.#closeFile().catch(() => undefined);
    if (!this.#isClosed) this.#writeAfter(RETRY_MS);
  }
}

export function lineOf(place: Pick<HistoryEntry, 'n' | 'at' | 'after'>, event: HistoryEvent): string {
  return JSON.stringify({ ...place, ...event, version: FORMATS.event.version });
}

/** @returns where the history ends; undefined if it is empty */
export async function findEnd(directory: string): Promise<(Segment & End & { readonly bytes: number }) | undefined> {
  for (const segment of (await listSegments(directory)).reverse()) {
    const { path, first } = segment;
    const content = await contentOf(segment);
    const bytes = content.lastIndexOf('\n') + 1;
    // Cuts a line that was not written to its end.
    if (bytes < content.length && !segment.isPacked) await truncate(path, bytes);
    if (bytes === 0) {
      await rm(segment.isPacked ? path + PACKED : path, { force: true });
      continue;
    }
    let [next, lastBegin] = [first, 0];
    for (let at = 0; at < bytes; at = content.indexOf(LINE_FEED, at) + 1) [next, lastBegin] = [next + 1, at];
    return { ...segment, next, after: hashOfLine(content.toString('utf8', lastBegin, bytes - 1)), bytes };
  }
  return undefined;
}

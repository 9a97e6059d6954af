/**
 * Sends a history to a Redis stream, in the background. It reads the files, so an outage costs no
 * memory.
 */

import { type Clock, FORMATS } from '@quorumsign/base';
import { HistoryTail, historyName, type Line, type Place, parseEntry } from '@quorumsign/home/history';
import { within } from '../waits.js';
import type { RedisClient } from './connection.js';
import { fieldOf, orderOf, type Signed } from './signed.js';
import { ADD, keysOf, type StreamOptions } from './stream.js';

/** Events that come within this time are sent together. */
const COLLECT_MS = 500;
/** Time between attempts while Redis takes nothing. */
const RETRY_MS = 5000;
/** How often a cosigner without new events looks whether Redis still has the old ones. */
const LOOK_MS = 10_000;
/** Events of one call. */
const LINES_MAX = 500;

export interface HistoryFeedOptions extends StreamOptions {
  /** The folder of the history. */
  readonly directory: string;
  /** Redis removes the oldest events above about this number. */
  readonly maxLength: number;
  /**
   * When this process opened the history. Only messages that were signed from then on count for
   * `readHighestSigned`, because a chain may have begun again.
   */
  readonly openedAt: Date;
}

export interface HistoryFeedDeps {
  readonly client: RedisClient;
  readonly clock: Clock;
  /**
   * Called each time that Redis takes nothing, with the reason, and with undefined when it takes
   * everything again.
   */
  readonly changed: (problem: string | undefined) => void;
}

export class HistoryFeed {
  readonly #options: HistoryFeedOptions;
  readonly #deps: HistoryFeedDeps;
  readonly #tail: HistoryTail;
  /** What Redis had as the place of this cosigner; undefined: not known. */
  #place: string | undefined;
  #sending: Promise<void> = Promise.resolve();
  #cancelTimer: (() => void) | undefined;
  #cancelLook: () => void;
  /** Undefined before the first answer: the thread before this one may have reported a problem. */
  #isFailing: boolean | undefined;
  #isClosed = false;

  constructor(options: HistoryFeedOptions, deps: HistoryFeedDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#tail = new HistoryTail(options.directory);
    this.#cancelLook = deps.clock.setTimer(LOOK_MS, () => this.#look());
  }

  /** Says that the history has new entries. */
  wake(): void {
    this.#sendAfter(COLLECT_MS);
  }

  /** Sends what is in the files, if Redis takes it soon. */
  async close(msMax: number): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelTimer?.();
    this.#cancelLook();
    await within(this.#deps.clock, msMax, this.#send());
    this.#deps.client.close();
  }

  #look(): void {
    this.#cancelLook = this.#deps.clock.setTimer(LOOK_MS, () => this.#look());
    if (this.#cancelTimer === undefined) void this.#send();
  }

  #sendAfter(ms: number): void {
    if (this.#isClosed) return;
    this.#cancelTimer ??= this.#deps.clock.setTimer(ms, () => {
      this.#cancelTimer = undefined;
      void this.#send();
    });
  }

  #send(): Promise<void> {
    this.#sending = this.#sending.then(async () => {
      try {
        await this.#sendAll();
        if (this.#isFailing !== false) this.#deps.changed(undefined);
        this.#isFailing = false;
      } catch (error) {
        this.#failed(error);
      }
    });
    return this.#sending;
  }

  /**
   * Sends everything from the first entry on that Redis does not have. It may have been emptied or
   * set back.
   */
  async #sendAll(): Promise<void> {
    const { stream, cluster, cosigner, directory, maxLength, openedAt } = this.#options;
    const history = `${cluster}/${cosigner}/${await historyName(directory)}`;
    const found = (await this.#deps.client.run((redis) => redis.hget(keysOf(stream).sent, history))) ?? '';
    if (found !== this.#place) {
      const place = parsePlace(found);
      await (place === undefined ? this.#tail.seekEnd(maxLength) : this.#tail.seek(place, openedAt));
    }
    this.#place = found;
    for (;;) {
      const lines = await this.#tail.next(LINES_MAX);
      const last = lines.at(-1);
      if (last === undefined) return;
      const after = `${last.n} ${last.hash}`;
      if (await this.#add(lines, { history, before: this.#place, after })) this.#place = after;
      else {
        // That happened just now. The next attempt finds the new place.
        this.#place = undefined;
        this.#sendAfter(COLLECT_MS);
        return;
      }
    }
  }

  async #add(
    lines: readonly Line[],
    { history, before, after }: { readonly history: string; readonly before: string; readonly after: string },
  ): Promise<boolean> {
    const { stream, cluster, cosigner, maxLength, openedAt } = this.#options;
    const keys = keysOf(stream);
    const highest = [...highestSigned(lines, openedAt)];
    const result = await this.#deps.client.run((redis) =>
      redis.eval(
        ...([
          ADD,
          3,
          keys.stream,
          keys.sent,
          keys.signed,
          cluster,
          cosigner,
          history,
          before,
          after,
          maxLength,
        ] as const),
        ...[lines.length, ...lines.map(({ text }) => text)],
        ...highest.flatMap(([field, entry]) => [
          field,
          orderOf(entry),
          JSON.stringify({ ...entry, version: FORMATS.event.version }),
        ]),
      ),
    );
    if (result !== 0 && result !== 1) throw new Error('its answer makes no sense');
    return result === 1;
  }

  #failed(error: unknown): void {
    // An answer may have been lost. Redis knows what it has.
    this.#place = undefined;
    if (this.#isClosed) return;
    // Each time, because the cause may change: a server comes back, and refuses the password.
    this.#deps.changed(this.#deps.client.reason(error));
    this.#isFailing = true;
    this.#sendAfter(RETRY_MS);
  }
}

function parsePlace(text: string): Place | undefined {
  const [n, hash] = text.split(' ');
  return hash === undefined ? undefined : { n: Number(n), hash };
}

/** By field. */
function highestSigned(lines: readonly Line[], since: Date): Map<string, Signed> {
  const highest = new Map<string, Signed>();
  for (const entry of lines.flatMap(({ text }) => parseEntry(text) ?? [])) {
    if (entry.kind !== 'signed' || entry.key === undefined || Date.parse(entry.at) < since.getTime()) continue;
    const field = fieldOf({ chain: entry.chain, key: entry.key, reset: entry.reset });
    const before = highest.get(field);
    if (before === undefined || orderOf(before) < orderOf(entry)) highest.set(field, entry);
  }
  return highest;
}

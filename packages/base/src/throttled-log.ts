/**
 * A log for events that others can cause as often as they like. A rolled-back cosigner sends the same
 * refused frame about sixteen times a second, and a line for each would hide the important one.
 *
 * The first line of a kind is written at once. The next one is written after a quiet time, with the
 * number of repeats. Indexes and terms differ from one frame to the next, so lines that differ only
 * in numbers are of one kind. A Byzantine peer can invent kinds, and a stranger may have many
 * addresses. So only a limited number of each is kept apart, and all others count as one.
 */

import type { Logger, LogLevel } from './logger.js';

const QUIET_MS = 60_000;
export const KINDS_MAX = 16;
const REST = 'the rest';

export interface ThrottleLimits {
  /** The default is a minute. With infinity, a kind is written once until the next `reset`. */
  readonly quietMs?: number;
  /** The default is no limit, which is only for cosigners and chains of the configuration. */
  readonly sourcesMax?: number;
  /** For each source. The default is {@link KINDS_MAX}. */
  readonly kindsMax?: number;
}

interface Written {
  readonly atMs: number;
  repeated: number;
}

export class ThrottledLog {
  readonly #logger: Logger;
  readonly #throttle: Pick<Throttle, 'due'>;

  /** @param throttle - used by this log only */
  constructor(logger: Logger, throttle: Pick<Throttle, 'due'>) {
    this.#logger = logger;
    this.#throttle = throttle;
  }

  /** @param source - see {@link Throttle.due}. It is in the line only if it is in `fields` too */
  say(level: LogLevel, source: string, fields: Readonly<Record<string, unknown>>, message: string): void {
    const repeated = this.#throttle.due(source, `${message}: ${Object.values(fields).join()}`);
    if (repeated === undefined) return;
    this.#logger[level](repeated === 0 ? fields : { ...fields, repeated }, message);
  }
}

/** Decides which lines are written. A caller that must know what its log says last asks this itself. */
export class Throttle {
  readonly #nowMs: () => number;
  readonly #limits: Required<ThrottleLimits>;
  readonly #bySource = new Map<string, Map<string, Written>>();

  constructor(nowMs: () => number, limits: ThrottleLimits = {}) {
    this.#nowMs = nowMs;
    this.#limits = { quietMs: QUIET_MS, sourcesMax: Number.POSITIVE_INFINITY, kindsMax: KINDS_MAX, ...limits };
  }

  /**
   * @param source - who causes the line: a cosigner's name, or an address without its port
   * @returns how often the line came since it was last written. Undefined: do not write it now
   */
  due(source: string, line: string): number | undefined {
    const kinds = this.#kindsOf(source);
    const key = keyIn(kinds, line.replace(/\d+/g, '0'), this.#limits.kindsMax);
    const written = kinds.get(key);
    if (written !== undefined && !this.#isOver(written)) {
      written.repeated++;
      return undefined;
    }
    kinds.set(key, { atMs: this.#nowMs(), repeated: 0 });
    return written?.repeated ?? 0;
  }

  /** Every line is news again. */
  reset(): void {
    this.#bySource.clear();
  }

  #kindsOf(source: string): Map<string, Written> {
    const { sourcesMax } = this.#limits;
    if (keyIn(this.#bySource, source, sourcesMax) === REST) this.#forgetQuietSources();
    const key = keyIn(this.#bySource, source, sourcesMax);
    const kinds = this.#bySource.get(key) ?? new Map<string, Written>();
    this.#bySource.set(key, kinds);
    return kinds;
  }

  #forgetQuietSources(): void {
    for (const [source, kinds] of this.#bySource)
      if ([...kinds.values()].every((written) => this.#isOver(written))) this.#bySource.delete(source);
  }

  #isOver({ atMs }: Written): boolean {
    return this.#nowMs() - atMs >= this.#limits.quietMs;
  }
}

/** The last place of a map is for all keys that have found no other. */
function keyIn(map: ReadonlyMap<string, unknown>, key: string, sizeMax: number): string {
  return map.has(key) || map.size < sizeMax - 1 ? key : REST;
}

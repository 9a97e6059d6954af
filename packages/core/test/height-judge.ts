import { floorMark, type MarkRecord, type ParsedSignBytes } from '@quorumsign/sign-state';
import { HeightReadings } from '../src/signing/readings/height-readings.js';
import { HeightSigns } from '../src/signing/requests/height-signs.js';
import { ChainHeights } from '../src/signing/signer/chain-heights.js';
import { type HeightBudget, heightBudgetRecord } from '../src/signing/storage/records.js';
import { foldRecords } from '../src/signing/storage/replay.js';

export const CHAIN = 'chain-1';
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const START_MS = 1_700_000_000_000;

/** What one leading cosigner decides about heights. Without signatures, weeks pass in a moment. */
export class Judge {
  wallMs = START_MS;
  monotonicMs = 0;
  mark: MarkRecord | undefined;
  heights!: ChainHeights;
  signs!: HeightSigns;
  /** The signs of all alarms that were raised. */
  readonly alarms = new Set<string>();
  readonly heightReadings = new HeightReadings(() => this.monotonicMs);
  #result: ParsedSignBytes | undefined;
  #lookedMs = 0;
  readonly #hasMargin: boolean;

  constructor({ floor = 0n, budget = undefined as HeightBudget | undefined, hasMargin = false } = {}) {
    this.mark = floor === 0n ? undefined : floorMark(floor, CHAIN, this.wallMs);
    this.#hasMargin = hasMargin;
    this.#start(new Map(budget && [[CHAIN, budget]]));
  }

  get height(): bigint {
    return this.mark?.height ?? 0n;
  }

  #start(restored: ReadonlyMap<string, HeightBudget>): void {
    this.heights = new ChainHeights(
      {
        mark: () => this.mark,
        signed: () => this.#result,
        heightJump: () => 100,
        wallMs: () => this.wallMs,
        monotonicMs: () => this.monotonicMs,
        remember: () => {},
      },
      restored,
    );
    this.signs = new HeightSigns(this.heights, this.#hasMargin, this.heightReadings);
  }

  /** Stops, and starts from its records when the wall clock shows so much more. */
  restart(downMs = 0): void {
    const records = [...this.heights.all()].map(([chainId, budget]) => heightBudgetRecord(chainId, budget));
    this.wallMs += downMs;
    this.monotonicMs = this.#lookedMs = 0;
    this.#start(foldRecords(records).heights);
  }

  wait(ms: number): void {
    this.wallMs += ms;
    this.monotonicMs += ms;
    if (this.monotonicMs - this.#lookedMs < 10_000) return;
    this.#lookedMs = this.monotonicMs;
    this.heights.follow(CHAIN);
    this.signs.look({ chainId: CHAIN, height: this.height });
    const alarm = this.signs.alarm(CHAIN);
    if (alarm !== undefined) this.alarms.add(alarm.sign);
  }

  /** The others have signed a height, which a node asked for at this time. */
  hear(height: bigint, timeMs = this.wallMs) {
    this.#result = voteAt(height, timeMs);
    return this.#result;
  }

  /** @returns whether the limits let the height pass */
  ask(height: bigint, node = 'one', cosigner = 'alpha'): boolean {
    const message = { chainId: CHAIN, height, round: 0 };
    this.signs.asked(message, { cosigner, node });
    if (this.signs.isRacing(message, { cosigner, node }) || this.heights.judge(message).kind !== 'within') return false;
    const before = this.mark;
    if (height <= this.height) return true;
    this.mark = floorMark(height, CHAIN, this.wallMs);
    this.heights.moved(voteAt(height, this.wallMs), before);
    return true;
  }

  /**
   * The chain goes on. Each lag is a further sentry, which asks first.
   *
   * @returns how many votes of the node at the tip were lost
   */
  run(heights: number, blockMs: number, { first = this.height + 1n, lags = [] as readonly bigint[] } = {}): number {
    let lost = 0;
    for (let height = first; height < first + BigInt(Math.floor(heights)); height++) {
      for (const [at, lag] of lags.entries()) this.ask(height - lag, `sentry-${at}`);
      if (!this.ask(height)) lost++;
      this.wait(blockMs);
    }
    return lost;
  }

  /** A faulty node takes as many heights as it can get now. */
  useUp(): void {
    for (let step = 1n << 40n; step > 0n; step /= 2n) this.ask(this.height + step, 'faulty');
  }
}

/** All that the limits read of a vote. To encode it would take most of the time. */
function voteAt(height: bigint, timeMs: number) {
  const timestamp = { seconds: BigInt(Math.floor(timeMs / 1000)), nanos: 0 };
  return { chainId: CHAIN, height, timestamp } as ParsedSignBytes;
}

/** A cosigner that has signed for a chain for a day. */
export function seasoned(blockMs = 6000, lags: readonly bigint[] = []): Judge {
  const judge = new Judge();
  judge.run(DAY_MS / blockMs, blockMs, { lags });
  return judge;
}

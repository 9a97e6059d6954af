/**
 * Polls one endpoint. A block costs two requests: the newest commit, which shows a precommit at once,
 * and the canonical commit below it. `/status` is asked only while the endpoint is not live.
 *
 * Invariant: the commits of a poll are reported before the reading that has their height.
 */

import type { EndpointState } from '../chain-watch.js';
import { type Clocks, type CommitReading, ceiling, type Reading, recentMs, staleMs } from '../reading.js';
import type { Commit, EndpointReader } from '../rpc/endpoint-reader.js';
import { rpcFailed, type Trouble, troubleOf } from '../trouble.js';
import { Backlog } from './backlog.js';
import type { Pace } from './pace.js';

const BACK_OFF_MS_MIN = 500;
const BACK_OFF_MS_MAX = 10_000;
/** For a rate limit that names no time. */
const LIMITED_MS_MIN = 2000;
const LIMITED_MS_MAX = 60_000;
/** For a node that is about to have the newest block. */
const SOON_MS_MAX = 3000;
/** After this time a poll reports its tip, and leaves further commits to the next one. */
const BACKLOG_MS_MAX = 1500;
const STATUS_MS = 10_000;
/** A missing commit is shown this long. */
const LACK_MS = 30_000;
/** After this time a jump is believed, because a chain can begin again at a higher height. */
const JUMP_MS_MAX = 600_000;

export interface PollerDeps extends Clocks {
  readonly reader: EndpointReader;
  readonly pace: Pace;
  found(commit: CommitReading): void;
  /** @param hasMore - commits below the tip are still to come */
  read(reading: Reading, hasMore: boolean): void;
}

export class Poller {
  readonly #deps: PollerDeps;
  #reading: Reading;
  #backlog: Backlog;
  #cancelTimer: () => void = () => {};
  #isStopped = false;
  #failures = 0;
  #hasMore = false;
  /** When `/status` was last in order; undefined: it is due. */
  #statusMs: number | undefined;
  #earliest = 0n;
  #advancedMs: number | undefined;
  /** The last recent block. */
  #anchor: { readonly height: bigint; readonly timeMs: number } | undefined;
  #lack: { readonly problem: Trouble; readonly atMs: number } | undefined;

  /** @param from - what is known already */
  constructor(from: Reading, deps: PollerDeps) {
    this.#deps = deps;
    this.#reading = from;
    this.#backlog = this.#newBacklog(from.readTo);
    void this.#poll();
  }

  /** Nothing is reported after this. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  #newBacklog(readTo: bigint | undefined): Backlog {
    const lacks = (problem: Trouble): void => {
      this.#lack = { problem, atMs: this.#deps.clock.nowMs() };
    };
    return new Backlog(this.#deps.reader, { found: (commit) => this.#found(commit), lacks }, readTo);
  }

  async #poll(): Promise<void> {
    const { clock } = this.#deps;
    let dueMs: number;
    this.#hasMore = false;
    try {
      dueMs = await this.#look();
      this.#failures = 0;
    } catch (error) {
      dueMs = clock.nowMs() + this.#fail(troubleOf(error));
    }
    if (this.#isStopped) return;
    this.#cancelTimer = clock.setTimer(Math.max(0, dueMs - clock.nowMs()), () => void this.#poll());
    this.#deps.read({ ...this.#reading, readTo: this.#backlog.readTo }, this.#hasMore);
  }

  /** @returns when the next poll is due */
  async #look(): Promise<number> {
    const { clock, reader, pace } = this.#deps;
    await this.#checkStatus();
    const askedMs = clock.nowMs();
    const tip = await reader.commit();
    if (this.#isStopped) return askedMs;
    // Its signature is a proof, whatever else is wrong.
    this.#deps.found(tip);
    this.#assertNoJump(tip);
    const before = this.#heightBefore(tip, askedMs);
    const hasAdvanced = before === undefined || tip.height > before;
    pace.sample(tip);
    const turn = { isWanted: () => !this.#isStopped, hasTime: () => clock.nowMs() - askedMs < BACKLOG_MS_MAX };
    this.#hasMore = await this.#backlog.read(tip.height, this.#earliest, turn);
    if (hasAdvanced && before !== undefined) this.#advancedMs = askedMs;
    // At the first look, only the header says when the chain last advanced.
    this.#advancedMs ??= askedMs - Math.max(0, this.#deps.wallMs() - tip.timeMs - 2 * (pace.blockMs ?? 0));
    const { height = tip.height, timeMs } = hasAdvanced ? tip : this.#reading;
    const judged = this.#judge(height, timeMs, askedMs - this.#advancedMs);
    if (judged.state === 'live') this.#anchor = { height, timeMs };
    this.#reading = { ...this.#reading, ...judged, height, timeMs, askedMs, blockMs: pace.blockMs };
    const delayMs = pace.delayMs(askedMs, hasAdvanced);
    return this.#hasMore ? askedMs : askedMs + delayMs;
  }

  async #checkStatus(): Promise<void> {
    const nowMs = this.#deps.clock.nowMs();
    if (this.#statusMs !== undefined && (this.#reading.state === 'live' || nowMs - this.#statusMs < STATUS_MS)) return;
    const { height, earliestHeight, isCatchingUp } = await this.#deps.reader.status();
    if (isCatchingUp) throw rpcFailed('catching-up', `it is catching up, and is at height ${height}`);
    if (height === 0n) throw rpcFailed('stale', 'it has no block yet', BACK_OFF_MS_MIN * 2);
    this.#earliest = earliestHeight;
    this.#statusMs = nowMs;
  }

  #found(commit: Commit): void {
    if (!commit.isAhead) this.#deps.pace.sample(commit);
    this.#deps.found(commit);
  }

  #assertNoJump({ height }: Commit): void {
    const anchor = this.#anchor;
    if (anchor === undefined) return;
    const sinceMs = this.#deps.wallMs() - anchor.timeMs;
    if (sinceMs > JUMP_MS_MAX || height <= ceiling(anchor.height, sinceMs, this.#deps.pace.blockMs)) return;
    throw rpcFailed('absurd-height', `its height jumped from ${anchor.height} to ${height}, which no chain can`);
  }

  /** A lower tip comes from a node that lags behind a load balancer. If it lasts, the chain has begun again. */
  #heightBefore(tip: Commit, nowMs: number): bigint | undefined {
    const { height, blockMs } = this.#reading;
    if (height === undefined || tip.height >= height) return height;
    this.#advancedMs ??= nowMs;
    if (nowMs - this.#advancedMs <= staleMs(blockMs)) return height;
    this.#backlog = this.#newBacklog(undefined);
    this.#deps.pace.forget();
    return undefined;
  }

  #judge(height: bigint, timeMs: number, stillMs: number): Pick<Reading, 'state' | 'problem'> {
    const { pace, clock, wallMs } = this.#deps;
    if (stillMs > staleMs(pace.blockMs)) {
      const text = `it stays at height ${height}: the node is stuck, or the chain is halted`;
      return { state: 'stale', problem: { cause: 'stale', text } };
    }
    if (wallMs() - timeMs > recentMs(pace.blockMs)) {
      const text = 'its newest block is old: the node lags, or the clock of this machine is ahead';
      return { state: 'stale', problem: { cause: 'clock', text } };
    }
    const lack = this.#lack !== undefined && clock.nowMs() - this.#lack.atMs < LACK_MS ? this.#lack : undefined;
    return { state: 'live', problem: lack?.problem };
  }

  /** @returns the pause before the next poll */
  #fail({ retryMs, ...problem }: Trouble): number {
    const { cause } = problem;
    const isState = cause === 'catching-up' || cause === 'other-chain' || cause === 'stale';
    const state: EndpointState = isState ? cause : 'failing';
    this.#reading = { ...this.#reading, state, problem };
    this.#statusMs = undefined;
    const factor = 2 ** this.#failures++;
    if (retryMs !== undefined) return retryMs;
    if (cause === 'rate-limit') return Math.min(LIMITED_MS_MAX, LIMITED_MS_MIN * factor);
    return Math.min(cause === 'catching-up' ? SOON_MS_MAX : BACK_OFF_MS_MAX, BACK_OFF_MS_MIN * factor);
  }
}

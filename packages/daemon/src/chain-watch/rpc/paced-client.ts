/**
 * Keeps the calls to one endpoint under its rate limit, which no endpoint announces. Calls go at once
 * until one is refused. Then the gap between them grows with each refusal, and shrinks with each answer.
 * So several chains and cosigners can share one limit without knowing of each other.
 */

import type { Clock } from '@quorumsign/base';
import { sleepAmong } from '../../waits.js';
import type { RpcParams } from '../chain-watch.js';
import { mayBeRateLimit, rpcFailed, type Trouble, troubleOf } from '../trouble.js';
import type { RpcClient } from './rpc-client.js';

const FIRST_GAP_MS = 200;
const GAP_MS_MAX = 2000;
/** A shorter gap is not worth a timer. */
const GAP_MS_MIN = 20;
const GROWTH = 1.5;
const DECAY = 0.97;
/** After this many refusals in a row, the pace is not the cause. The poller backs off instead. */
const REFUSALS_MAX = 8;
const TRIES_MAX = 5;
/** A call whose turn is further away fails at once, so no queue grows. */
const WAIT_MS_MAX = 4000;

export class PacedClient implements RpcClient {
  readonly #client: RpcClient;
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();
  #gapMs = 0;
  #freeMs = Number.NEGATIVE_INFINITY;
  /** Since the last answer. An endpoint that has never answered gets no second try. */
  #refusals = REFUSALS_MAX;
  #slowedMs = Number.NEGATIVE_INFINITY;
  #lastRefusal: Trouble | undefined;

  constructor(client: RpcClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  async call(method: string, params: RpcParams, bytesMax?: number): Promise<unknown> {
    for (let tries = 1; ; tries++) {
      const waitMs = this.#takeTurn();
      if (waitMs > 0) await sleepAmong(this.#clock, waitMs, this.#waiting);
      const sentMs = this.#clock.nowMs();
      try {
        const result = await this.#client.call(method, params, bytesMax);
        this.#refusals = 0;
        this.#gapMs = this.#gapMs < GAP_MS_MIN ? 0 : this.#gapMs * DECAY;
        return result;
      } catch (error) {
        const trouble = troubleOf(error);
        if (!mayBeRateLimit(trouble)) throw error;
        this.#slowDown(trouble, sentMs);
        if (tries === TRIES_MAX || this.#refusals > REFUSALS_MAX) throw error;
      }
    }
  }

  close(): void {
    this.#client.close();
    for (const wake of this.#waiting) wake();
  }

  /** @returns the time until the turn. @throws Problem `RPC_FAILED` if that is too long */
  #takeTurn(): number {
    const nowMs = this.#clock.nowMs();
    const waitMs = Math.max(0, this.#freeMs - nowMs);
    const last = this.#lastRefusal;
    if (waitMs > WAIT_MS_MAX && last !== undefined) throw rpcFailed(last.cause, last.text, waitMs);
    this.#freeMs = nowMs + waitMs + this.#gapMs;
    return waitMs;
  }

  #slowDown(refusal: Trouble, sentMs: number): void {
    const nowMs = this.#clock.nowMs();
    // Calls that were on their way together count once.
    if (sentMs > this.#slowedMs) {
      const isOutage = ++this.#refusals > REFUSALS_MAX;
      this.#gapMs = isOutage ? 0 : Math.min(GAP_MS_MAX, Math.max(FIRST_GAP_MS, this.#gapMs * GROWTH));
      this.#slowedMs = nowMs;
    }
    this.#lastRefusal = refusal;
    this.#freeMs = Math.max(this.#freeMs, nowMs + (refusal.retryMs ?? this.#gapMs));
  }
}

/**
 * The highest precommit of each chain that an endpoint or a peer has shown, whoever made it.
 *
 * A chain may have begun again under its id, and an endpoint may replay the old one. So a precommit
 * that is dated before this core had the chain counts only if it fits what is known of the chain.
 */

import { compareHrs, type Hrs, type ParsedSignBytes } from '@quorumsign/sign-state';
import type { OwnResets } from '../resets/chain-resets.js';
import type { Marks } from '../signer/marks.js';
import type { Precommit } from '../storage/chain-record.js';
import type { CoreDeps } from '../types.js';
import type { HeightReadings } from './height-readings.js';

/** The clocks of an old chain's nodes may have been this far ahead. A live endpoint lags by about as much. */
const OLD_CHAIN_MS = 60_000;

export interface ShownVotesDeps {
  readonly deps: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>;
  readonly heightReadings: HeightReadings;
  readonly resets: OwnResets;
  readonly marks: Pick<Marks, 'latest'>;
}

export interface ShownVote extends Hrs {
  /** By the clock of its signer, ms since 1970. */
  readonly timeMs: number;
}

/** By the clock of its signer, ms since 1970. */
export function signedMs({ timestamp }: ParsedSignBytes): number {
  return Number(timestamp.seconds) * 1000 + timestamp.nanos / 1e6;
}

export class ShownVotes {
  readonly #deps: ShownVotesDeps;
  readonly #begunMs: number;
  /** When each chain came that this core did not begin with. */
  readonly #addedMs = new Map<string, number>();
  /** By chain. `earlier`: of those from before this core had it. */
  readonly #highest = { earlier: new Map<string, Precommit>(), since: new Map<string, Precommit>() };
  /** By chain: the latest date of a precommit that was far above it. That stays true when the endpoints fail. */
  readonly #oldChainMs = new Map<string, number>();

  constructor(deps: ShownVotesDeps) {
    this.#deps = deps;
    this.#begunMs = deps.deps.monotonicMs();
  }

  added(chainId: string): void {
    this.#addedMs.set(chainId, this.#deps.deps.monotonicMs());
  }

  /** Takes over what the epoch before has seen. An endpoint shows each precommit only once. */
  inherit(before: ShownVotes): void {
    for (const kind of ['earlier', 'since'] as const)
      for (const [chainId, precommit] of before.#highest[kind])
        if (before.#deps.resets.own(chainId) === this.#deps.resets.own(chainId))
          this.#highest[kind].set(chainId, precommit);
  }

  /** Since when this core has the chain. By the clock as it is now, because it may have been wrong at the start. */
  begunMs(chainId: string): number {
    const { deps } = this.#deps;
    return deps.wallMs() - (deps.monotonicMs() - (this.#addedMs.get(chainId) ?? this.#begunMs));
  }

  isEarlier(message: ParsedSignBytes): boolean {
    const { chainId } = message;
    return signedMs(message) < this.begunMs(chainId) + (this.#deps.resets.own(chainId) > 0 ? OLD_CHAIN_MS : 0);
  }

  /** Whether its date is too near the chain's last reset to say which chain it is of. */
  isNearReset(message: ParsedSignBytes): boolean {
    const { chainId } = message;
    return this.#deps.resets.own(chainId) > 0 && signedMs(message) < this.#resetMs(chainId) + OLD_CHAIN_MS;
  }

  /** A member that has not seen the reset takes its own start for it. */
  #resetMs(chainId: string): number {
    return this.#deps.resets.all?.get(chainId)?.resetMs || this.begunMs(chainId);
  }

  /** @returns false if it is of an old chain */
  add(precommit: Precommit): boolean {
    const { message } = precommit;
    const isEarlier = this.isEarlier(message);
    if (isEarlier && (this.#isRuledOut(message) || this.#isUnlikely(message))) return false;
    const highest = this.#highest[isEarlier ? 'earlier' : 'since'];
    const before = highest.get(message.chainId)?.message;
    if (before === undefined || compareHrs(message, before) > 0 || (isEarlier && this.#isTakenBack(before)))
      highest.set(message.chainId, precommit);
    return true;
  }

  precommit(chainId: string): Precommit | undefined {
    const [earlier, since] = [this.#highest.earlier.get(chainId), this.#highest.since.get(chainId)];
    if (earlier === undefined || this.#isTakenBack(earlier.message)) return since;
    return since !== undefined && compareHrs(since.message, earlier.message) > 0 ? since : earlier;
  }

  highest(chainId: string): ShownVote | undefined {
    const message = this.precommit(chainId)?.message;
    return message && { height: message.height, round: message.round, step: message.step, timeMs: signedMs(message) };
  }

  #isRuledOut(message: ParsedSignBytes): boolean {
    if (!this.isNearReset(message)) return this.#isFarAbove(message);
    return message.height > (this.#deps.heightReadings.of(message.chainId)?.reach ?? 0n);
  }

  /**
   * For one that has counted. If it is dated after the reset, an endpoint that lags or fails for a moment must not make
   * it forgotten: it may be all that refutes a floor.
   */
  #isTakenBack(message: ParsedSignBytes): boolean {
    return signedMs(message) >= this.#resetMs(message.chainId) ? this.#isFarAbove(message) : this.#isRuledOut(message);
  }

  /** It leaves room for a lagging node behind a balancer. */
  #isFarAbove(message: ParsedSignBytes): boolean {
    const { heightReadings } = this.#deps;
    const { chainId, height } = message;
    const farAbove = heightReadings.evidence(chainId)?.farAbove;
    const oldChainMs = this.#oldChainMs.get(chainId) ?? Number.NEGATIVE_INFINITY;
    if (farAbove === undefined) return signedMs(message) <= oldChainMs;
    if (height > farAbove) this.#oldChainMs.set(chainId, Math.max(oldChainMs, signedMs(message)));
    return height > farAbove;
  }

  #isUnlikely(message: ParsedSignBytes): boolean {
    const { deps, heightReadings, resets, marks } = this.#deps;
    const { chainId, height } = message;
    const isLongBefore = (timeMs: number): boolean => signedMs(message) + OLD_CHAIN_MS <= timeMs;
    if (!isLongBefore(deps.wallMs())) return false;
    const [voted, reach] = [marks.latest(chainId)?.signBytes, heightReadings.of(chainId)?.reach];
    // Dates rise with heights.
    if (voted !== undefined && height > voted.height && isLongBefore(signedMs(voted))) return true;
    return reach === undefined ? resets.own(chainId) > 0 && voted === undefined : height > reach;
  }
}

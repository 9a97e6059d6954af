/**
 * The highest precommit of each chain that an endpoint or a peer has shown, whoever made it.
 *
 * A chain may have begun again under its id, and an endpoint may replay the old one. So a precommit
 * that is dated before this core had the chain counts only if it fits the chain's height.
 */

import { compareHrs, type Hrs, type ParsedSignBytes } from '@quorumsign/sign-state';
import type { Precommit } from '../storage/chain-record.js';
import type { CoreDeps } from '../types.js';
import type { Witnesses } from './witnesses.js';

/** The clocks of an old chain's nodes may have been this far ahead. */
export const OLD_CHAIN_MS = 60_000;

export interface SightingsDeps {
  readonly deps: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>;
  readonly witnesses: Witnesses;
  life(chainId: string): number;
}

export interface Sighting extends Hrs {
  /** By the clock of its signer, ms since 1970. */
  readonly timeMs: number;
}

/** By the clock of its signer, ms since 1970. */
export function signedMs({ timestamp }: ParsedSignBytes): number {
  return Number(timestamp.seconds) * 1000 + timestamp.nanos / 1e6;
}

export class Sightings {
  readonly #deps: SightingsDeps;
  readonly #begunMs: number;
  /** When each chain came that this core did not begin with. */
  readonly #addedMs = new Map<string, number>();
  /** By chain. `earlier`: of those from before this core had it. */
  readonly #highest = { earlier: new Map<string, Precommit>(), since: new Map<string, Precommit>() };

  constructor(deps: SightingsDeps) {
    this.#deps = deps;
    this.#begunMs = deps.deps.monotonicMs();
  }

  added(chainId: string): void {
    this.#addedMs.set(chainId, this.#deps.deps.monotonicMs());
  }

  /** Takes over what the epoch before has seen. An endpoint shows each precommit only once. */
  inherit(before: Sightings): void {
    for (const kind of ['earlier', 'since'] as const)
      for (const [chainId, precommit] of before.#highest[kind])
        if (before.#deps.life(chainId) === this.#deps.life(chainId)) this.#highest[kind].set(chainId, precommit);
  }

  /** Since when this core has the chain. By the clock as it is now, because it may have been wrong at the start. */
  begunMs(chainId: string): number {
    const { deps } = this.#deps;
    return deps.wallMs() - (deps.monotonicMs() - (this.#addedMs.get(chainId) ?? this.#begunMs));
  }

  isEarlier(message: ParsedSignBytes): boolean {
    const { chainId } = message;
    return signedMs(message) < this.begunMs(chainId) + (this.#deps.life(chainId) > 0 ? OLD_CHAIN_MS : 0);
  }

  /**
   * @param isFromPeer - its endpoints may be ahead of this cosigner's
   * @returns false if it does not count
   */
  add(precommit: Precommit, isFromPeer: boolean): boolean {
    const { message } = precommit;
    const isEarlier = this.isEarlier(message);
    if (isEarlier && (isFromPeer ? this.#isFarAboveChain(message) : this.#isAboveChain(message))) return false;
    const highest = this.#highest[isEarlier ? 'earlier' : 'since'];
    const before = highest.get(message.chainId)?.message;
    if (before === undefined || compareHrs(message, before) > 0 || (isEarlier && this.#isFarAboveChain(before)))
      highest.set(message.chainId, precommit);
    return true;
  }

  precommit(chainId: string): Precommit | undefined {
    const [earlier, since] = [this.#highest.earlier.get(chainId), this.#highest.since.get(chainId)];
    if (earlier === undefined || this.#isFarAboveChain(earlier.message)) return since;
    return since !== undefined && compareHrs(since.message, earlier.message) > 0 ? since : earlier;
  }

  highest(chainId: string): Sighting | undefined {
    const message = this.precommit(chainId)?.message;
    return message && { height: message.height, round: message.round, step: message.step, timeMs: signedMs(message) };
  }

  #isAboveChain({ chainId, height }: ParsedSignBytes): boolean {
    const reach = this.#deps.witnesses.of(chainId)?.reach;
    return reach === undefined ? this.#deps.life(chainId) > 0 : height > reach;
  }

  /** It leaves room for an endpoint that lags, such as one behind a balancer. */
  #isFarAboveChain(message: ParsedSignBytes): boolean {
    const { witnesses, life } = this.#deps;
    const farAbove = life(message.chainId) > 0 ? undefined : witnesses.evidence(message.chainId)?.farAbove;
    return farAbove === undefined ? this.#isAboveChain(message) : message.height > farAbove;
  }
}

/**
 * The precommits to which this core has moved its marks lately. A share leaves only for a marked
 * message. So this cosigner had no part in any other precommit of those heights.
 *
 * Of votes up to a restored mark or a floor it knows nothing: an earlier process, an earlier epoch
 * or another signer may have signed them.
 */

import { compareHrs, type Hrs, type MarkRecord, type ParsedSignBytes } from '@quorumsign/sign-state';
import { bytesKey } from '../bytes.js';

/** For each chain. A live endpoint is never this many blocks behind. */
export const PRECOMMITS_KEPT = 128;

interface OfChain {
  /** All precommits above this are in the list. */
  knownAbove: Hrs | undefined;
  /** A fleet has tens of thousands, and a string takes far less memory than a `Uint8Array`. */
  readonly marked: { readonly height: bigint; readonly round: number; readonly key: string }[];
}

export class MarkedPrecommits {
  readonly #chains = new Map<string, OfChain>();

  constructor(restored: readonly MarkRecord[]) {
    for (const mark of restored) this.raised(mark);
  }

  /** The mark has moved to a message, so that it can be signed. */
  marked({ chainId, height, round, step, bytes }: ParsedSignBytes): void {
    if (step !== 'precommit') return;
    const chain = this.#of(chainId);
    chain.marked.push({ height, round, key: bytesKey(bytes) });
    const dropped = chain.marked.length > PRECOMMITS_KEPT ? chain.marked.shift() : undefined;
    if (dropped !== undefined) this.raised({ ...dropped, chainId, step });
  }

  /** Somebody else may have signed up to this. */
  raised({ chainId, height, round, step }: Hrs & Pick<MarkRecord, 'chainId'>): void {
    const hrs = { height, round, step };
    if (this.#isKnown(chainId, hrs)) this.#of(chainId).knownAbove = hrs;
  }

  /** This store has given no share above this, although its mark is or was higher. */
  lowered(chainId: string, to: Hrs | undefined): void {
    this.#of(chainId).knownAbove = to;
  }

  hadPartIn(message: ParsedSignBytes): 'maybe' | 'no' | 'unknown' {
    const { chainId, height, bytes } = message;
    if (this.#of(chainId).marked.some((each) => each.height === height && each.key === bytesKey(bytes))) return 'maybe';
    return this.#isKnown(chainId, message) ? 'no' : 'unknown';
  }

  #isKnown(chainId: string, hrs: Hrs): boolean {
    const { knownAbove } = this.#of(chainId);
    return knownAbove === undefined || compareHrs(hrs, knownAbove) > 0;
  }

  #of(chainId: string): OfChain {
    const chain = this.#chains.get(chainId) ?? { knownAbove: undefined, marked: [] };
    this.#chains.set(chainId, chain);
    return chain;
  }
}

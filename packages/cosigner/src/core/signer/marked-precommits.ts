/**
 * The precommits to which this core has moved its marks lately. A share leaves only for a marked
 * message. So this cosigner had no part in any other precommit of those heights.
 *
 * Of heights up to a restored mark or a floor it knows nothing: an earlier process, an earlier epoch
 * or another signer has signed them.
 */

import type { MarkRecord, ParsedSignBytes } from '@quorumsign/sign-state';
import { bytesKey } from '../bytes.js';

/** For each chain. A live endpoint is never this many blocks behind. */
export const PRECOMMITS_KEPT = 128;

interface OfChain {
  /** All precommits above this height are in the list. */
  knownAbove: bigint;
  /** A fleet has tens of thousands, and a string takes far less memory than a `Uint8Array`. */
  readonly marked: { readonly height: bigint; readonly key: string }[];
}

export class MarkedPrecommits {
  readonly #chains = new Map<string, OfChain>();

  constructor(restored: readonly MarkRecord[]) {
    for (const mark of restored) this.raised(mark);
  }

  /** The mark has moved to a message, so that it can be signed. */
  marked({ chainId, height, step, bytes }: ParsedSignBytes): void {
    if (step !== 'precommit') return;
    const chain = this.#of(chainId);
    chain.marked.push({ height, key: bytesKey(bytes) });
    const dropped = chain.marked.length > PRECOMMITS_KEPT ? chain.marked.shift() : undefined;
    if (dropped !== undefined) this.raised({ chainId, height: dropped.height });
  }

  /** Somebody else may have signed up to this height. */
  raised({ chainId, height }: Pick<MarkRecord, 'chainId' | 'height'>): void {
    const chain = this.#of(chainId);
    if (height > chain.knownAbove) chain.knownAbove = height;
  }

  /** A mistyped floor gives way to this one. */
  lowered({ chainId, height }: Pick<MarkRecord, 'chainId' | 'height'>): void {
    this.#of(chainId).knownAbove = height;
  }

  hadPartIn({ chainId, height, bytes }: ParsedSignBytes): 'maybe' | 'no' | 'unknown' {
    const { marked, knownAbove } = this.#of(chainId);
    if (marked.some((each) => each.height === height && each.key === bytesKey(bytes))) return 'maybe';
    return height > knownAbove ? 'no' : 'unknown';
  }

  #of(chainId: string): OfChain {
    const chain = this.#chains.get(chainId) ?? { knownAbove: 0n, marked: [] };
    this.#chains.set(chainId, chain);
    return chain;
  }
}

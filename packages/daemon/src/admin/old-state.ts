/** Judges a state file by the date that its signer has signed. Pure. */

import { shellWord } from '@quorumsign/runtime/internal';
import type { ParsedSignBytes } from '@quorumsign/sign-state';

/** A move takes minutes. An older state may be a copy from an earlier day. */
const STATE_AGE_MS_MAX = 3_600_000;
/** An endpoint shows this many commits at first. A later vote among them refutes the state anyway. */
const SHOWN_BLOCKS = 20n;

export interface OldState {
  /** The chain has gone on, and the signer may have voted in blocks that nobody has read. */
  readonly isOutrun: boolean;
  readonly warning: string;
}

/**
 * @param tip - of the live endpoints; undefined: there is none
 * @returns undefined if the state is recent
 */
export function judgeStateAge(
  { chainId, height, timestamp }: ParsedSignBytes,
  { nowMs, tip }: { readonly nowMs: number; readonly tip: bigint | undefined },
): OldState | undefined {
  const ageMs = nowMs - Number(timestamp.seconds) * 1000;
  if (ageMs <= STATE_AGE_MS_MAX) return undefined;
  const age = `this state was signed ${Math.floor(ageMs / 3_600_000)} h ago, at height ${height}`;
  if (tip !== undefined && tip > height + SHOWN_BLOCKS)
    return { isOutrun: true, warning: `${age}. The chain has gone on, so the floor was taken from its blocks` };
  const warning = `${age}. That is right only if the chain or the validator has stood still since. If it is an old copy, run quorumsign pause ${shellWord(chainId)} now`;
  return { isOutrun: false, warning };
}

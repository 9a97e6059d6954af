/** What goes into the gate (`gate.ts`), and what comes out. `gate-words.ts` puts it into sentences. */

import type { Hrs, MarkRecord, ParsedSignBytes } from '@quorumsign/sign-state';
import type { ChainRecord } from '../storage/chain-record.js';

/** Somebody says that nothing else has signed above a floor, and that nothing else will. */
export interface Claim {
  readonly chainId: string;
  /** A file may be an old one. A peer repeats what its own gate has granted. */
  readonly by: 'operator' | 'file' | 'peer';
  /** Undefined: the key has never signed. */
  readonly floor: MarkRecord | undefined;
  /** The last message of a state file, with its signature. */
  readonly proof?: { readonly message: ParsedSignBytes; readonly signature: Uint8Array } | undefined;
  /** The height of a mistyped floor that this claim corrects. */
  readonly replaces?: bigint | undefined;
  /** From peers: the heights of the floors that they have corrected. */
  readonly correctedFloors?: readonly bigint[] | undefined;
  /** The height of the floor once more. It overrules what endpoints say of the chain, but no signature. */
  readonly accepts?: bigint | undefined;
}

export interface MemberMark {
  readonly mark: MarkRecord | undefined;
  /** As in `ChainRecord`: defined if the mark is only a typed floor. */
  readonly covers?: ChainRecord['covers'];
}

/** What RPC endpoints say. None of it is proven. */
export interface ChainEvidence {
  /** The newest block that any of them has shown, perhaps before it went down. */
  readonly tip?: bigint | undefined;
  /** No honest floor is above this. Undefined: no endpoint is live. */
  readonly farAbove?: bigint | undefined;
  /** The chain halts without this validator. */
  readonly isNeeded?: boolean | undefined;
  /** The key is in the validator set. */
  readonly isActive?: boolean | undefined;
}

/** Everything is optional, because missing evidence is named and does not block. */
export interface Evidence {
  /** The cluster signs this chain now. So the claim releases nothing, and the signatures are its own. */
  readonly isSigning?: boolean | undefined;
  readonly own?: MemberMark | undefined;
  readonly peers?: readonly MemberMark[] | undefined;
  /** How many of the peers may be Byzantine. */
  readonly margin?: number | undefined;
  /** The highest message that the key is known to have signed since the last reset. */
  readonly signed?: Hrs | undefined;
  readonly chain?: ChainEvidence | undefined;
  /** The last reset: when, in ms since 1970, and the highest mark from before it. */
  readonly reset?: { readonly atMs: number; readonly height: bigint } | undefined;
  /** The heights of floors that were corrected. */
  readonly correctedFloors?: readonly bigint[] | undefined;
  /** Verifies with the chain's keys. */
  isOfKey?(signBytes: Uint8Array, signature: Uint8Array): boolean;
  /** Whether the chain can have reached a floor since this cosigner saw it last. */
  canBeAt?(floor: MarkRecord): boolean;
}

/** `height`: of the floor in question. */
export type GateRefusal =
  | { readonly code: 'OTHER_CHAIN'; readonly found: string }
  | { readonly code: 'OTHER_KEY' }
  | { readonly code: 'SIGNED_ABOVE'; readonly height: bigint; readonly signed: Hrs }
  | {
      readonly code: 'ABOVE_CHAIN' | 'KEEPS_HALTED';
      readonly height: bigint;
      readonly tip: bigint;
      readonly isStored: boolean;
    }
  | {
      readonly code: 'BEFORE_RESET' | 'WITHDRAWN' | 'ABOVE_CEILING' | 'NO_SUCH_FLOOR' | 'NOT_CORRECTABLE';
      readonly height: bigint;
    };

export type GateWarning = 'NO_ENDPOINT' | 'NOT_IN_SET' | 'FLOOR_STAYS';

export interface Grant {
  readonly kind: 'granted';
  /** Nothing at or below it may be signed. Undefined: the key has never signed. */
  readonly floor: MarkRecord | undefined;
  /** The claim's own floor. It counts again if a higher one turns out to be mistyped. */
  readonly claimed: MarkRecord | undefined;
  /** The heights of the typed floors that give way to this one. */
  readonly correctedFloors: readonly bigint[];
  readonly warnings: readonly GateWarning[];
}

export type GateVerdict = Grant | { readonly kind: 'refused'; readonly refusal: GateRefusal };

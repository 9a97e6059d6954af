/** What comes out of the planner of a recovery: facts, from which a command makes its words. */

import type { Hrs, MarkRecord } from '@quorumsign/sign-state';
import type { Epoch } from '../signing/epoch.js';
import type { GateRefusal } from '../signing/holds/claims.js';
import type { ResetsByChain } from '../signing/resets/chain-resets.js';
import type { ChainRecords } from '../signing/storage/chain-record.js';
import type { ClaimedSignature, KnownMember } from './types.js';

export type RecoveryOutcome =
  | { readonly kind: 'plan'; readonly plan: RecoveryPlan }
  /** Plan again after each answer: it may settle the other questions. */
  | { readonly kind: 'asks'; readonly questions: readonly RecoveryQuestion[]; readonly draft: RecoveryDraft }
  | { readonly kind: 'refused'; readonly refusal: RecoveryRefusal };

/** What no machine can know. */
export type RecoveryQuestion =
  /**
   * Is every old disk of this cosigner destroyed? Yes goes into `destroyed`, no into `lost` or
   * `restored`.
   * `takesPart`: it runs from a copy, and the question is about all its other disks.
   */
  | { readonly kind: 'disk'; readonly cosigner: string; readonly takesPart: boolean }
  /** How high is this chain? `signed`: the highest height that a home knows a signature or a mark of. */
  | { readonly kind: 'height'; readonly chainId: string; readonly signed: bigint | undefined };

/** A home that is not the only disk that its cosigner has had. */
export interface CopiedHome {
  readonly cosigner: string;
  readonly reason:
    | 'no-store'
    | 'unreadable-store'
    | 'refused-store'
    /** Its store has never taken part, or did not get these shares. */
    | 'new-store'
    /** `witness` remembers more batches of this store. */
    | 'older-store'
    /** `witness` remembers a store that this home does not have. */
    | 'other-store'
    /** An earlier recovery took it from a copy. */
    | 'earlier-recovery'
    /** Only the operator knows it. */
    | 'said';
  readonly witness?: string | undefined;
}

export interface DraftChain {
  readonly chainId: string;
  /** The highest height that a home knows a signature or a mark of. */
  readonly signed: bigint | undefined;
  /** Those that take part without a share of it. */
  readonly lacking: readonly string[];
  /** It stands by or is paused, and stays so at any height. */
  readonly isHeld?: true | undefined;
}

/** What the homes settle among themselves. */
export interface RecoveryDraft {
  readonly cluster: string;
  /** The epoch whose shares are used. */
  readonly from: Epoch;
  readonly threshold: number;
  readonly members: readonly KnownMember[];
  /** They write a new store. */
  readonly takers: readonly string[];
  readonly copies: readonly CopiedHome[];
  /** Members that no new store waits for. */
  readonly gone: readonly string[];
  /** Homes that have said what they know, and do not have the shares. They write nothing. */
  readonly bystanders: readonly string[];
  readonly chains: readonly DraftChain[];
  /** Too few homes have a share of these. The shares stay where they are. */
  readonly leftOut: readonly { readonly chainId: string; readonly holders: readonly string[] }[];
  readonly warnings: readonly RecoveryWarning[];
}

export interface PlannedChain extends DraftChain {
  readonly height: bigint;
  /** The floor at `height`, or what may have been signed at the height after it. */
  readonly mark: MarkRecord;
  /** Signatures of that next height. The new stores answer with them again. */
  readonly served: readonly ClaimedSignature[];
}

/** What a cosigner copies into the folder of the new epoch. */
export interface PlannedShares {
  readonly cosigner: string;
  /** Its own folders with these shares. */
  readonly sources: readonly Epoch[];
  readonly chainIds: readonly string[];
}

export interface RecoveryPlan extends RecoveryDraft {
  /** The epoch that begins. */
  readonly epoch: Epoch;
  /** Wall clock of the machine that has computed this plan, ms since 1970. */
  readonly timeMs: number;
  /** The names of the copies, sorted. */
  readonly restored: readonly string[];
  /** A cosigner that is still in one of these is told that it is over. The first is `from`. */
  readonly recoveredFrom: readonly Epoch[];
  readonly chains: readonly PlannedChain[];
  /** Of chains that are not recovered. They may come back. */
  readonly otherMarks: readonly MarkRecord[];
  /** Of all chains, recovered or not. */
  readonly records?: ChainRecords | undefined;
  readonly resets?: ResetsByChain | undefined;
  readonly shares: readonly PlannedShares[];
}

export type RecoveryWarning =
  /** The new epoch will not have this key. Its share stays in the folder of `epoch`. */
  | {
      readonly kind: 'key-left-behind';
      readonly cosigner: string;
      readonly epoch: Epoch;
      readonly chainId: string;
      readonly key: Uint8Array;
    }
  /** The validator may have signed at the height after the operator's. `isServed`: it gives that vote again. */
  | ({ readonly kind: 'signed-at-next-height'; readonly chainId: string; readonly isServed: boolean } & Hrs)
  | {
      readonly kind: 'lowers-floor';
      readonly chainId: string;
      readonly cosigner: string;
      readonly from: bigint;
      readonly to: bigint;
    }
  /** The chain was at `known` at `knownMs`. It has hardly got above `reachable` since. */
  | {
      readonly kind: 'height-far-ahead';
      readonly chainId: string;
      readonly height: bigint;
      readonly known: bigint;
      readonly knownMs: number;
      readonly reachable: bigint;
    }
  /** A home is or was in a later epoch, whose shares cannot be used. */
  | { readonly kind: 'older-shares'; readonly latest: Epoch }
  /** So many stores are missing that the members may have changed without any of these homes. */
  | { readonly kind: 'later-epochs-unknown'; readonly witnesses: readonly string[] };

/** The shares of one epoch, and the homes that have them. */
export interface HeldEpoch {
  readonly epoch: Epoch;
  /** As its folder in `shares/`; the first one: 1. */
  readonly label: string;
  readonly threshold: number;
  readonly holders: readonly string[];
}

export type RecoveryRefusal =
  | { readonly kind: 'no-shares' }
  | { readonly kind: 'no-such-epoch'; readonly wanted: string; readonly epochs: readonly HeldEpoch[] }
  /** Of no epoch do enough homes have shares that fit together. */
  | { readonly kind: 'too-few-shares'; readonly epochs: readonly HeldEpoch[] }
  /** A store was in a later epoch than `from`, and no home knows its members. */
  | {
      readonly kind: 'later-epoch';
      readonly cosigner: string;
      readonly place: string;
      readonly later: Epoch;
      readonly from: Epoch;
    }
  | { readonly kind: 'stranger'; readonly cosigner: string; readonly known: readonly string[] }
  /** The answers say that this very home is gone. */
  | { readonly kind: 'gone-but-here'; readonly cosigner: string }
  /** The answers say that this cosigner runs from a copy, and its home is not there. */
  | { readonly kind: 'restored-but-absent'; readonly cosigner: string }
  /**
   * `outside` could sign in `epoch` beside the recovered cosigners. The disks of `atLeast` of them
   * must be destroyed. `bystanders` are those of them that are here with their stores. No answer
   * takes them out of the count: their stores must be retired. Of `takers`, only the other disks count.
   */
  | {
      readonly kind: 'quorum-outside';
      readonly epoch: Epoch;
      readonly threshold: number;
      readonly members: readonly string[];
      readonly margin: number;
      readonly outside: readonly string[];
      readonly bystanders: readonly string[];
      readonly takers: readonly string[];
      readonly atLeast: number;
    }
  | { readonly kind: 'no-such-chain'; readonly chainId: string; readonly chainIds: readonly string[] }
  /**
   * `cosigner` knows of a vote at `signed`. `place`: where; undefined: in its current store.
   * `isVerified`: it has shown the signature; otherwise it has only its own mark. `isBeforeReset`:
   * the height passes if the operator says that the chain has begun again.
   */
  | {
      readonly kind: 'height-too-low';
      readonly chainId: string;
      readonly height: bigint;
      readonly signed: bigint;
      readonly cosigner: string;
      readonly place: string | undefined;
      readonly isVerified: boolean;
      readonly isBeforeReset: boolean;
    }
  | { readonly kind: 'other-cluster'; readonly cosigner: string; readonly cluster: string; readonly expected: string }
  | { readonly kind: 'home-twice'; readonly cosigner: string }
  | { readonly kind: 'home-omitted'; readonly cosigner: string }
  | { readonly kind: 'home-misstated'; readonly cosigner: string }
  /** By what the endpoints show. */
  | { readonly kind: 'height-refuted'; readonly chainId: string; readonly refusal: GateRefusal };

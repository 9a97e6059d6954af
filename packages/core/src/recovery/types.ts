/**
 * What goes into the planner of a recovery. Homes say what they know, the operator says what no
 * machine can know, and every machine then computes the same plan (`outcome.ts`).
 */

import type { Hrs, MarkRecord } from '@quorumsign/sign-state';
import type { Epoch } from '../signing/epoch.js';
import type { Hold } from '../signing/storage/chain-record.js';
import type { RestoredStore } from '../signing/storage/records.js';
import type { ResetEvidence } from './reset-evidence.js';

export interface KnownMember {
  readonly name: string;
  readonly identifier: number;
}

export interface KnownEpoch {
  readonly epoch: Epoch;
  readonly threshold: number;
  readonly members: readonly KnownMember[];
}

export interface KnownKey {
  readonly chainId: string;
  /** The validator's public key. */
  readonly key: Uint8Array;
  /** The last of the group's commitments. Shares fit together only if it is the same. */
  readonly sharing?: Uint8Array | undefined;
}

/** The shares that a home has in one folder, perhaps none. Nothing here is secret. */
export interface KnownShares extends KnownEpoch {
  readonly chains: readonly KnownKey[];
  /** A recovery made this epoch. The first one is where the shares come from. */
  readonly recoveredFrom?: readonly Epoch[] | undefined;
  /** Members that this recovery took from backups. */
  readonly restored?: readonly string[] | undefined;
}

/** Bytes and a signature that nobody has verified yet. */
export interface ClaimedSignature {
  /** The chain's reset number then; default 0. */
  readonly resetNumber?: number | undefined;
  /** When the history got it, ms since 1970. */
  readonly atMs?: number | undefined;
  readonly signBytes: Uint8Array;
  readonly signature: Uint8Array;
}

/** A store as the other cosigners know it. */
export interface StoreStand {
  /** Its public name, in hexadecimal. Never the store id, which is secret. */
  readonly name: string;
  /** Number of batches on its disk. */
  readonly batches: bigint;
}

export interface ReadStore {
  /** For messages. */
  readonly place: string;
  /** Otherwise an earlier recovery has retired it. */
  readonly isCurrent: boolean;
  readonly stand: StoreStand;
  readonly state: RestoredStore;
}

/** What outlives a store of a chain's resets (`ChainResets`) and of its record (`ChainRecord`). */
export interface KnownRecord {
  readonly chainId: string;
  readonly resetNumber: number;
  readonly resetMs: number;
  /** The heights of the marks of earlier reset numbers. */
  readonly earlier: readonly { readonly resetNumber: number; readonly height: bigint }[];
  /** Also `new` if the home knows nothing but an entry with `standBy`. */
  readonly hold?: Hold | undefined;
  readonly number: number;
  readonly provenVote?: Pick<ClaimedSignature, 'signBytes' | 'signature'> | undefined;
  readonly isEveryKey?: true | undefined;
  readonly correctedFloors?: readonly bigint[] | undefined;
  /** The chain had no entry at the last load. */
  readonly isGone?: true | undefined;
  /** Undefined: those of the home's shares. */
  readonly keys?: readonly Uint8Array[] | undefined;
}

/** What is read from a home whose cosigner is stopped. */
export interface HomeContents {
  readonly cluster: string;
  readonly cosigner: string;
  readonly shareSets: readonly KnownShares[];
  /** Chains of the configuration that use the key of another one. */
  readonly furtherChains: readonly { readonly chainId: string; readonly keyOf: string }[];
  /** Whether there is a store at all, also one that cannot be read. */
  readonly hasStore: boolean;
  /** Those that can be read. */
  readonly stores: readonly ReadStore[];
  readonly history: { readonly place: string; readonly signatures: readonly ClaimedSignature[] };
  /** From the backup of which this home was restored. */
  readonly backedUp?: readonly KnownRecord[] | undefined;
  /** The chains whose entries have `standBy`. */
  readonly standBy?: readonly string[] | undefined;
}

/** A change of the members that a store has on disk, and that is not over. */
export interface ChangeUnderWay {
  readonly from: KnownEpoch;
  readonly to: KnownEpoch;
  /** This store's cosigner got its shares of the next epoch. */
  readonly holds: boolean;
  /** Its operator has withdrawn, and this store does not know that the others went on. */
  readonly isWithdrawn: boolean;
}

export interface KnownStore {
  readonly place: string;
  readonly isCurrent: boolean;
  readonly stand: StoreStand;
  readonly epoch: Epoch;
  /** `first`, `recovered`: it has not taken part yet. */
  readonly admission: 'admitted' | 'first' | 'recovered' | 'refused';
  /** Its epoch, if a change began it. */
  readonly begun?: KnownEpoch | undefined;
  /** Names of the epochs whose end it has seen proved. */
  readonly ended: readonly string[];
  readonly changes: readonly ChangeUnderWay[];
  /** The stores of the others, as it saw them last. */
  readonly remembered: readonly { readonly cosigner: string; readonly stand: StoreStand }[];
}

/** A message for which a home has released a share, or has seen the signature. */
export interface KnownSigned {
  readonly mark: MarkRecord;
  readonly signature?: Uint8Array | undefined;
  /** The folder that has it, which may be older than a `state reset`; undefined: the current store. */
  readonly place?: string | undefined;
}

/** What a leader wanted signed. */
export interface KnownIntent extends Hrs {
  /** The beginning of the SHA-256 of its sign bytes, in hexadecimal. */
  readonly digest: string;
}

export interface KnownChain {
  readonly chainId: string;
  /** The reset number under which `signed` was signed; undefined: 0. */
  readonly resetNumber?: number | undefined;
  /** The current store was reset after that, and knows of no vote since. */
  readonly isResetSince?: true | undefined;
  /** The current store's mark, if that is a floor. */
  readonly floor?: MarkRecord | undefined;
  /** The highest ones first. */
  readonly signed: readonly KnownSigned[];
  readonly intents: readonly KnownIntent[];
  /** The current store took the chain to be at this height at this time, ms since 1970. `pace`: heights an hour. */
  readonly seen?: { readonly height: bigint; readonly timeMs: number; readonly pace?: number | undefined } | undefined;
}

/** What a home tells the others. It has no secret, and does not depend on a clock. */
export interface HomeKnowledge extends Omit<HomeContents, 'stores' | 'history' | 'backedUp' | 'standBy'> {
  readonly stores: readonly KnownStore[];
  readonly chains: readonly KnownChain[];
  readonly knownRecords?: readonly KnownRecord[] | undefined;
}

/** What the operator says. The flags of `recover` are these answers. */
export interface RecoveryAnswers {
  /** By chain: a height that it has committed after the last cosigner had stopped. */
  readonly heights: ReadonlyMap<string, bigint>;
  /** Their old stores may still come back. */
  readonly lost: readonly string[];
  /** Their old disks do not exist any more. */
  readonly destroyed: readonly string[];
  /** They take part from a copy. Their old machines may come back, unless they are destroyed. */
  readonly restored: readonly string[];
  /**
   * They take part from a copy too, but nothing is said of their old disks yet. Once
   * there is a plan, the same names in `restored` give the same one.
   */
  readonly copies?: readonly string[] | undefined;
  /** Chains that have begun again from their genesis. Votes from before a reset refute no height of these. */
  readonly beganAgain?: readonly string[] | undefined;
  /** Chains that were paused after all that the homes know. */
  readonly held?: readonly string[] | undefined;
  /** By chain: its reset number, if that is higher than the homes know. */
  readonly resetNumbers?: ReadonlyMap<string, number> | undefined;
  /** Heights that are right although the endpoints are far below them. */
  readonly accepted?: readonly bigint[] | undefined;
  /** Beginning of the label of the epoch whose shares are used. */
  readonly epoch?: string | undefined;
  /** No epoch after that of the shares can sign. */
  readonly olderShares?: boolean | undefined;
}

export interface RecoveryInput {
  readonly homes: readonly HomeKnowledge[];
  readonly answers: RecoveryAnswers;
  /**
   * Drawn once for a recovery, and the same on all machines. Without it, two recoveries from
   * the same backups with the same answers would begin the same epoch.
   */
  readonly nonce?: string | undefined;
  /** By chain: what this machine's endpoints show; `tip` is of the live ones. It can refuse a plan, and changes none. */
  readonly shown?: ReadonlyMap<string, Partial<ResetEvidence>> | undefined;
}

export interface KnowledgeDeps {
  sha256(bytes: Uint8Array): Uint8Array;
  /** Ed25519. */
  verify(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

export interface RecoveryDeps extends KnowledgeDeps {
  /** Ms since 1970. It goes into marks and warnings, and never into the name of the epoch. */
  wallMs(): number;
}

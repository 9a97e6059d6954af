/**
 * The inputs and outputs of the cosigner core: plain data, so that a shell or a simulator can drive
 * it.
 */

import type { Frost, GroupPublic, SigningShare } from '@quorumsign/frost';
import type { ParsedSignBytes, RawBytesKind, RawBytesPolicy, Step, Timestamp } from '@quorumsign/sign-state';
import type { Raft, RaftOptions, RestoredState } from 'raft-ts';
import type { EpochChange, EpochEnd, EpochMember, Result } from '../gen/cosigner/cosigner.js';
import type { Epoch } from './epoch.js';
import type { ChainLimits } from './limits.js';

export interface CoreMember {
  readonly name: string;
  /** FROST identifier, 1 to n. */
  readonly identifier: number;
}

/** Whose votes an overloaded leader signs first. */
export type Priority = 'high' | 'normal' | 'low';

export interface CoreChain {
  readonly chainId: string;
  readonly group: GroupPublic;
  readonly share: SigningShare;
  readonly limits: ChainLimits;
  /** Which bytes without height, round and step are signed, if any. */
  readonly rawBytes: RawBytesPolicy;
  readonly priority?: Priority | undefined;
  /** Another signer has the key. An entry that appears with this holds the chain. */
  readonly standBy?: boolean | undefined;
  /**
   * Whether the entry says that the key has never signed. With false, a new chain needs a floor.
   * Undefined: there is no file, and the calling program vouches for the chain.
   */
  readonly neverSigned?: boolean | undefined;
  /** As in {@link SharedChain}. */
  readonly transcript?: Uint8Array | undefined;
  readonly next?: NextKey | undefined;
}

/** The key that replaces a chain's key. */
export interface NextKey extends Pick<CoreChain, 'group' | 'share'> {
  /** The first height at which the chain expects it; undefined: not known. */
  readonly fromHeight: bigint | undefined;
}

/** An epoch's members and threshold, and this cosigner's shares of the chains' keys in it. */
export interface KeyShareSet {
  readonly epoch: Epoch;
  readonly members: readonly EpochMember[];
  readonly threshold: number;
  readonly chains: readonly SharedChain[];
  /** `recover` made this epoch. These are over since. */
  readonly recoveredFrom?: readonly Epoch[] | undefined;
}

export interface SharedChain extends Pick<CoreChain, 'chainId' | 'group' | 'share'> {
  /**
   * SHA-256 of the run in which all members made the key, in this epoch; undefined for any other
   * share.
   */
  readonly transcript?: Uint8Array | undefined;
}

export interface CoreOptions {
  /** Which key share set of the keys `chains` are of. */
  readonly epoch: Epoch;
  /** This cosigner's name; one of `members`. */
  readonly name: string;
  readonly members: readonly CoreMember[];
  /** Above half of the members. */
  readonly threshold: number;
  readonly chains: readonly CoreChain[];
  /** Milliseconds that a request is held before it is given up; default 2500. */
  readonly deadlineMs: number;
  /** Milliseconds between calls of `tick`; Raft's timeouts are counted in these. */
  readonly tickMs: number;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** Committed entries that make compaction of the log due; default 4096, at least 16. */
  readonly compactAfterEntries?: number;
  /**
   * Nonce pairs kept ready for each signer set while leading; a quarter of it otherwise, for the
   * day it leads. Default 16, and more for many chains.
   */
  readonly noncesReady?: number;
  /** See `requests/start-queue.ts`; default 8. */
  readonly startsPerTurn?: number;
  /** A leader without a request of its own nodes stays for this long; default 10 s. */
  readonly leadsMsMin?: number;
  /** Whether this epoch can end so; default: it never ends. */
  readonly isValidEnd?: (end: EpochEnd) => boolean;
}

/** Makes the Raft member that the core drives. */
export type RaftFactory = (options: RaftOptions, restored: RestoredState) => Raft;

/** A type byte and a payload, as `@quorumsign/home/store` keeps them. */
export interface CoreRecord {
  readonly type: number;
  readonly payload: Uint8Array;
}

/** Where the store stands that the core's records go to. */
export interface CoreStore {
  /** 16 random bytes, made with the store and known to its cosigner alone. */
  readonly id: Uint8Array;
  /** Synced batches that were found at the start of this process. */
  readonly recovered: bigint;
  /** Synced batches now; never falls. */
  batches(): bigint;
}

/** Everything from outside that the core may use. All synchronous. */
export interface CoreDeps {
  readonly store: CoreStore;
  /** 16 random bytes, drawn for this process. */
  readonly bootId: Uint8Array;
  readonly frost: Frost;
  /** `createRaft` of raft-ts; another one where safety is shown not to rest on it. */
  readonly createRaft: RaftFactory;
  /** Native Ed25519 verification, independent of `frost`. */
  verify(groupKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
  sha256(bytes: Uint8Array): Uint8Array;
  hmacSha256(key: Uint8Array, bytes: Uint8Array): Uint8Array;
  /** Cryptographic random bytes. */
  randomBytes(length: number): Uint8Array;
  /** Uniform in [0, bound). */
  randomInteger(bound: number): number;
  /** Never goes back. */
  monotonicMs(): number;
  /** The CPU time that this thread has used. Without it, work takes no time. */
  workedMs?(): number;
  /** Wall clock, for the time stored beside a mark. */
  wallMs(): number;
  /** Takes what the core wants done. The driver performs it when the step is over. */
  emit(effect: Effect): void;
}

/**
 * An action that a step of the core requests. `Driver` performs the effects of a step in their
 * order, when the step is over. The core itself holds back whatever must wait for a sync: it sends
 * and answers only what is durable.
 */
export type Effect =
  /** Give a node its answer, or tell an operator that a command is done. */
  | { readonly kind: 'answer'; readonly answer: () => void }
  /** Frames to one peer keep their order. */
  | { readonly kind: 'send'; readonly peer: string; readonly frame: Uint8Array }
  /**
   * Make the records durable as one batch, then call `persisted(ticket)`. Batches become durable in
   * the order of their tickets.
   */
  | { readonly kind: 'persist'; readonly ticket: bigint; readonly records: readonly CoreRecord[] }
  /**
   * Call `compute()` soon, after what was sent and written is under way. So the curve work overlaps
   * with disk and network.
   */
  | { readonly kind: 'compute' }
  /** Close the nodes' connections, so that they go over to cosigners that can serve them better. */
  | {
      readonly kind: 'disconnect-nodes';
      readonly reason: string;
      /** Undefined: all of them. */
      readonly only?: { readonly chainId: string; readonly node: string };
    }
  /** Have the endpoints' commits from this height on read (`readings/look-back.ts`). */
  | { readonly kind: 'look-back'; readonly chainId: string; readonly height: bigint }
  /** End the process, for an operator to look at: signing with this store could sign twice. */
  | { readonly kind: 'stop-for-safety'; readonly reason: string }
  /** For logs and metrics. */
  | { readonly kind: 'event'; readonly event: CoreEvent }
  /** Put the shares of an epoch on disk beside the others, then call `shareSetKept`. */
  | { readonly kind: 'keep-share-set'; readonly shareSet: KeyShareSet; readonly change: EpochChange }
  /** Connect with these from now on; empty: with the members of the first epoch. */
  | { readonly kind: 'connect'; readonly parties: readonly EpochMember[] }
  /** An epoch is over: destroy its shares of these chains, whose keys were passed on. Others stay. */
  | {
      readonly kind: 'destroy-share-set';
      readonly epoch: Epoch;
      readonly chainIds: readonly string[];
      /** The epochs whose shares are still needed. */
      readonly inUse?: readonly Epoch[];
    };

/** The outcome of sending the frames of a step. */
export interface Sent {
  /** Whether any frame left. */
  readonly any: boolean;
  /** Peers with a frame that did not leave. */
  readonly away: readonly string[];
}

/**
 * Which guard has stopped a request that no signature or mark rules out. `HELD` includes the floor of
 * a resume. `RACING`: the node is far ahead of the chain's pace, or of its RPC endpoints. `LEFT_BEHIND`: it is
 * behind them, and their commits do not clear its height.
 */
export type RefusalCode =
  'NOT_SERVED' | 'HELD' | 'ROUND_TOO_HIGH' | 'HEIGHT_LEFT_OUT' | 'HEIGHT_TOO_HIGH' | 'RACING' | 'LEFT_BEHIND';

/** See `SignOutcome` of @quorumsign/privval, which has the same shape. */
export type Outcome =
  | {
      readonly kind: 'signed';
      readonly signature: Uint8Array;
      readonly timestamp: Timestamp;
      readonly extensionSignature: Uint8Array | undefined;
    }
  | {
      readonly kind: 'denied';
      readonly message: string;
      readonly code?: RefusalCode | undefined;
      /** The signature that rules the request out, where there is one. */
      readonly proof?: Result | undefined;
    }
  | { readonly kind: 'gave-up'; readonly reason: string; readonly code?: RefusalCode | undefined };

export type RawOutcome =
  { readonly kind: 'signed'; readonly signature: Uint8Array } | Exclude<Outcome, { kind: 'signed' }>;

/** Bytes without height, round and step that a node asks to have signed. */
export interface RawRequest {
  readonly chainId: string;
  readonly kind: RawBytesKind;
  readonly bytes: Uint8Array;
  /** Which of the chain's keys signs; undefined: not the next one. */
  readonly key?: Uint8Array | undefined;
}

/** A connection with a peer, as the transport names it. */
export interface Connection {
  readonly peer: string;
  readonly connectionId: string;
}

/**
 * For logs and metrics; nothing depends on them. `label`: what was being signed, a height, round
 * and step or raw bytes.
 */
export type CoreEvent =
  | { readonly kind: 'role'; readonly role: string; readonly term: bigint; readonly leader: string | undefined }
  | {
      readonly kind: 'signed';
      readonly chainId: string;
      readonly hrs: string;
      readonly latencyMs: number;
      readonly step: Step;
    }
  | {
      readonly kind: 'bad-share';
      readonly chainId: string;
      readonly label: string;
      readonly culprits: readonly string[];
    }
  | {
      readonly kind: 'share-refused';
      readonly peer: string;
      readonly chainId?: string;
      readonly label: string;
      readonly reason: string;
      readonly code?: RefusalCode | undefined;
    }
  | { readonly kind: 'bad-frame'; readonly peer: string; readonly reason: string; readonly isNewer?: true }
  | { readonly kind: 'fenced'; readonly peer: string; readonly reason: string }
  /** `height`: of the second signer's precommit. */
  | { readonly kind: 'paused'; readonly chainId: string; readonly height: bigint; readonly text: string }
  /** `entry-ignored`: a part of the chain's entry has no effect. */
  | { readonly kind: 'held' | 'entry-ignored'; readonly chainId: string; readonly text: string }
  /** `height`: of the new floor. */
  | { readonly kind: 'resumed' | 'signed-before'; readonly chainId: string; readonly height: bigint }
  | { readonly kind: 'hedged'; readonly chainId: string; readonly label: string }
  /**
   * With a new store this cosigner waits for these others. `isRecovered`: `recover` made
   * it.
   */
  | { readonly kind: 'waits'; readonly others: readonly string[]; readonly isRecovered: boolean }
  /** `epoch`: the number of the epoch to which it happens. */
  | {
      readonly kind: 'epoch';
      readonly what: 'closed' | 'begun' | 'complete' | 'left';
      readonly epoch: number;
    }
  | { readonly kind: 'bad-ceremony'; readonly peer: string; readonly reason: string; readonly isNewer?: true }
  /** A peer is in another epoch, by its name; it takes no part in this one. */
  | { readonly kind: 'elsewhere'; readonly peer: string; readonly epoch: string };

/** A request as it comes in. */
export interface IncomingRequest extends Pick<HeldRequest, 'id' | 'node' | 'key' | 'origin' | 'answer'> {
  readonly signBytes: Uint8Array;
  readonly extensionSignBytes: Uint8Array | undefined;
  readonly holdMs: number;
}

/** The follower that forwarded a request. */
export interface Origin extends Connection {
  readonly forwardId: bigint;
  /**
   * Whether it says that it is connected with every member that this cosigner is connected with.
   */
  readonly reachesAll: boolean;
  /** It has put the signature together itself, so the answer can wait for another frame. */
  hasSignature?: boolean;
}

/** A node's request as the core holds it. */
export interface HeldRequest {
  readonly id: number;
  /** Names the node, among those of the cosigner that it asked; undefined: nobody knows. */
  readonly node: string | undefined;
  readonly message: ParsedSignBytes;
  /** Which of the chain's keys signs; undefined: that of the height. */
  readonly key?: Uint8Array | undefined;
  /** The wanted vote extension's sign bytes and their SHA-256 in hexadecimal. */
  readonly extension: { readonly bytes: Uint8Array; readonly hash: string } | undefined;
  readonly arrivedMs: number;
  readonly deadlineMs: number;
  /** Undefined for a node of this cosigner; otherwise the follower that forwarded it. */
  readonly origin: Origin | undefined;
  /** Takes its one answer. */
  answer(outcome: Outcome): void;
  /** The leader it was forwarded to. */
  forwardedTo: { readonly connection: Connection; readonly term: bigint } | undefined;
}

/**
 * The configuration of a cosigner. The composition root has already read and checked it, and
 * unlocked the keys.
 */

import type { ChainLimits, EpochMember, Priority } from '@quorumsign/core';
import type { NodeEndpoint } from '@quorumsign/home';
import type { SignExtensions } from '@quorumsign/privval';
import type { MarkRecord, RawBytesPolicy } from '@quorumsign/sign-state';

export interface CosignerConfig {
  readonly cluster: string;
  readonly cosigner: string;
  /** The members of the first epoch. A change of epoch names those of each later one. */
  readonly members: readonly EpochMember[];
  /** Maps a member's name to the `host:port` to dial. It overrides the address in the epoch. */
  readonly addresses: ReadonlyMap<string, string>;
  /** `host:port` on which this cosigner listens for the others. */
  readonly peerListen: string;
  readonly chains: readonly {
    readonly chainId: string;
    readonly limits: ChainLimits;
    /** Which bytes without height, round and step are signed, if any. */
    readonly rawBytes: RawBytesPolicy;
    readonly priority?: Priority | undefined;
    /** Whether vote extensions are signed. */
    readonly signExtensions: SignExtensions;
    /**
     * The cosigner signs nothing at or below this mark. If it is undefined, only the marks in the
     * store count.
     */
    readonly floor: MarkRecord | undefined;
    /** The operator says that the key has never signed. With false, a new chain needs a floor. */
    readonly neverSigned?: boolean | undefined;
    /** Another signer has the key. An entry that appears with this holds the chain. */
    readonly standBy?: boolean | undefined;
    readonly nodes: readonly NodeEndpoint[];
    /** Whether the cosigners may generate a key together, if the chain has none. */
    readonly generatesKey: boolean;
    /** Whether they may generate its next key together. */
    readonly generatesNextKey?: boolean | undefined;
  }[];
  /** The ids of further entries, which are invalid or have to wait. They have not disappeared. */
  readonly unserved?: readonly string[] | undefined;
  /**
   * The interval between scheduled refreshes of the shares. It is undefined if there is no
   * schedule.
   */
  readonly refreshMs: number | undefined;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** A request waits at most this long for its signature. */
  readonly deadlineMs: number;
  readonly tls: { readonly caPem: string; readonly certificatePem: string; readonly keyPem: string };
  /** Seed of the SecretConnection identity that nodes see, 32 bytes. */
  readonly nodeIdentitySeed: Uint8Array;
}

/** A request of a node, when it has ended. */
export interface ObservedRequest {
  readonly chainId: string;
  /** The node that asked. */
  readonly node: string;
  /** Undefined for bytes without height, round and step. */
  readonly signBytes: Uint8Array | undefined;
  /** The kind of such bytes. */
  readonly rawKind?: string | undefined;
  readonly latencyMs: number;
}

/** Gets the events that metrics count and that the history keeps. Its methods must not throw. */
export interface CosignerObserver {
  /** `resetNumber`: how often the chain was reset here; undefined: never. */
  signed(
    observed: ObservedRequest & {
      step: string;
      signature: Uint8Array;
      publicKey: Uint8Array;
      resetNumber?: number | undefined;
    },
  ): void;
  /** `code`: the guard that has stopped a vote or proposal; undefined: a signature or a mark rules it out. */
  denied(observed: ObservedRequest & { reason: string; code?: string | undefined }): void;
  failed(observed: ObservedRequest & { reason: string }): void;
  /** The node had gone before it got an answer. */
  abandoned(observed: ObservedRequest): void;
  /** A request was refused before it reached the core, such as one for another chain. */
  unanswerable?(observed: { chainId: string; node: string; reason: string; kind?: string | undefined }): void;
  roleChanged(observed: { role: string; term: bigint; leader: string | undefined }): void;
  badShare(observed: { culprits: readonly string[] }): void;
  hedged(observed: { chainId: string }): void;
  peerChanged(observed: { peer: string; state: 'connected' | 'lost' | 'fenced'; reason: string }): void;
  epochChanged(observed: { what: string; epoch: number }): void;
}

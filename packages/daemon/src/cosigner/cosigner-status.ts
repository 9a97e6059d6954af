/** The status that a cosigner reports to its operator. */

import type { HeightAlarm, Pause, Priority, SickMember, Signers } from '@quorumsign/core';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { EndpointStatus } from './node-endpoints.js';
import type { Rotation } from './rotations.js';

export interface CosignerStatus {
  readonly ready: boolean;
  /** The members that are too slow for the chains. This cosigner may be among them. */
  readonly sick?: readonly SickMember[] | undefined;
  /** Undefined while this cosigner is in no epoch. */
  readonly signers?: Signers | undefined;
  /** Whether this cosigner has a new store and still waits to hear from the other members. */
  readonly joining: boolean;
  /** Whether it has closed its epoch, and is not in the next one yet. */
  readonly closed: boolean;
  readonly role: string;
  readonly leader: string | undefined;
  readonly term: bigint;
  /** The number of the epoch. It is 0 while this cosigner is in no epoch. */
  readonly epoch: number;
  readonly threshold: number;
  /**
   * 2t − n − 1: how many cosigners may lie, be cloned or rolled back without a double signature.
   */
  readonly safetyMargin: number;
  readonly peers: readonly {
    readonly name: string;
    readonly connected: boolean;
    readonly rttMs: number | undefined;
    readonly lastError?: string | undefined;
    /** Whether the peer is connected but refused, because it came back on an older disk. */
    readonly fenced: boolean;
  }[];
  readonly chains: readonly {
    readonly chainId: string;
    /** The key in use. Undefined while this cosigner is in no epoch. */
    readonly publicKey: Uint8Array | undefined;
    /** Undefined unless the chain has a next key. */
    readonly rotation?: Rotation | undefined;
    readonly mark: MarkRecord | undefined;
    readonly nonces: number;
    readonly heightAlarm?: HeightAlarm | undefined;
    /** How often the chain was reset here; undefined: never. */
    readonly resetNumber?: number | undefined;
    /** Who has another reset number, and what to run; undefined: nobody who is connected. */
    readonly resetProblem?: string | undefined;
    /** Why the leader cannot have it signed, although another member could. */
    readonly leaderProblem?: string | undefined;
    readonly priority?: Priority | undefined;
    /** Undefined: the chain is signed. */
    readonly pause?: Pause | undefined;
    /** Its entry was gone or others' votes have raised its mark, and this cosigner has given no share since. */
    readonly hasReturned?: true | undefined;
    /** The highest precommit of the key that the chain has shown. `timeMs`: since 1970, by its signer. */
    readonly seen?: { readonly height: bigint; readonly timeMs: number } | undefined;
    readonly nodes: readonly EndpointStatus[];
  }[];
}

/**
 * Everything that can be seen of a simulated world from outside the code under test. The checkers
 * and the printed story know nothing else.
 */

import type { ProblemCode } from '@quorumsign/base';
import type { CoreEvent, CoreRecord, Outcome, StorePosition } from '@quorumsign/core';
import type { TraceEvent } from 'raft-ts';

export type WorldEvent =
  /** A node asks. `extension` only comes with a precommit. */
  | {
      readonly kind: 'asked';
      readonly node: string;
      readonly cosigner: string;
      readonly message: Uint8Array;
      readonly extension: Uint8Array | undefined;
    }
  | {
      readonly kind: 'answered';
      readonly node: string;
      readonly cosigner: string;
      readonly message: Uint8Array;
      readonly extension: Uint8Array | undefined;
      readonly outcome: Outcome;
    }
  /** A nonce pair was drawn; `nonce`: its commitment. */
  | { readonly kind: 'nonce-drawn'; readonly cosigner: string; readonly nonce: string }
  /** A cosigner has a new connection with a peer. */
  | { readonly kind: 'connected'; readonly cosigner: string; readonly peer: string }
  /**
   * A share was computed. `nonce`: the commitment of the nonce pair. `session`: R and the message.
   * A nonce pair may be used in one session only.
   */
  | {
      readonly kind: 'share-made';
      readonly cosigner: string;
      readonly nonce: string;
      readonly session: string;
      /** Of the cosigner's epoch. Only a schedule of disasters says it. */
      readonly threshold?: number | undefined;
    }
  /** A share was sent to a peer, or went into a signature of its own maker. */
  | {
      readonly kind: 'share-left';
      readonly cosigner: string;
      readonly to: string;
      /** It goes to the signer whose node waits, besides the leader. */
      readonly isCopy?: boolean;
      readonly message: Uint8Array;
      readonly nonce: string;
      /**
       * The epoch of the key share that made it. Shares of two epochs cannot be combined into one
       * signature.
       */
      readonly epoch: number;
    }
  /** From here on these records survive a loss of power. */
  | { readonly kind: 'synced'; readonly cosigner: string; readonly records: readonly CoreRecord[] }
  /** A snapshot replaced all records before it. */
  | { readonly kind: 'compacted'; readonly cosigner: string; readonly records: readonly CoreRecord[] }
  /** A process has started. `records` is the state that it has read from its disk. */
  | {
      readonly kind: 'recovered';
      readonly cosigner: string;
      readonly records: readonly CoreRecord[];
      readonly position: StorePosition;
    }
  /** The store wrote over a block that it had synced. */
  | { readonly kind: 'rewritten'; readonly cosigner: string; readonly place: string }
  /**
   * An operator or a lying disk replaced a newer state with an older one. Earlier knowledge of this
   * disk is void.
   */
  | { readonly kind: 'rolled-back'; readonly cosigner: string }
  /** A volume was emptied, and the cosigner started on it with a first store. */
  | { readonly kind: 'emptied'; readonly cosigner: string }
  /** An operator gave a cosigner a new machine: its old store is gone for good. */
  | { readonly kind: 'replaced'; readonly cosigner: string }
  /** The operators have made a change of epoch. */
  | {
      readonly kind: 'change-made';
      /** The epoch that it begins: its number, and its name in hexadecimal. */
      readonly epoch: number;
      readonly name: string;
      readonly members: readonly string[];
      readonly threshold: number;
    }
  /** A cosigner has put its key shares of an epoch on disk. `name`: that of the epoch. */
  | { readonly kind: 'shares-kept'; readonly cosigner: string; readonly name: string }
  | {
      readonly kind: 'ended';
      readonly cosigner: string;
      readonly reason: string;
      readonly impossible: boolean;
      readonly code?: 'FENCED' | ProblemCode | undefined;
    }
  | { readonly kind: 'fault'; readonly text: string; readonly code?: 'RESET_STUCK' }
  | { readonly kind: 'core'; readonly cosigner: string; readonly core: CoreEvent }
  /** A core has taken a role within a step. Its `core` event comes later, in order with the step's frames. */
  | { readonly kind: 'role-taken'; readonly cosigner: string; readonly leader: string | undefined }
  /** A change in a Raft core. Only traced schedules have it. */
  | { readonly kind: 'raft'; readonly trace: TraceEvent }
  /** A signer outside the cluster has signed this with the whole key. */
  | { readonly kind: 'second-signer'; readonly signBytes: Uint8Array }
  | { readonly kind: 'second-signer-stopped' }
  /** All faults have stopped; from here on requests must be answered. */
  | { readonly kind: 'healed' }
  /**
   * The prober begins to ask `cosigners`, which are all in `epoch`. `isOver`: no change of epoch is
   * under way any more, and no cosigner is to be replaced.
   */
  | {
      readonly kind: 'probed';
      readonly epoch: number;
      readonly cosigners: readonly string[];
      readonly isOver: boolean;
    };

export type Tell = (event: WorldEvent) => void;

/** A rule that was broken. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly rule: string;

  constructor(rule: string, text: string) {
    super(`${rule}: ${text}`);
    this.rule = rule;
  }
}

/** Watches a world and throws {@link Violation}. */
export interface Checker {
  observe(event: WorldEvent, nowMs: number): void;
  /** The schedule is over. */
  finish?(nowMs: number): void;
  readonly tally?: Report['tally'];
}

export interface Report {
  readonly violation: { readonly rule: string; readonly text: string; readonly atMs: number } | undefined;
  readonly events: number;
  readonly simulatedMs: number;
  readonly signed: number;
  readonly denied: number;
  readonly shares: number;
  /** How often each act, slip, refusal and excuse of a careless operator occurred, or what a sickness cost. */
  readonly tally?: Readonly<Record<string, number>>;
}

/** Sees everything that happens, with its time. */
export type Watch = (event: WorldEvent, atMs: number) => void;

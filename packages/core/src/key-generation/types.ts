/** The inputs, results and dependencies of a key generation. */

import type { GroupPublic, KeyGenerator, RandomBytes, SigningShare } from '@quorumsign/frost';
import type { Epoch } from '../signing/epoch.js';

export interface Member {
  readonly name: string;
  /** FROST identifier, 1 to 65,535. */
  readonly identifier: number;
}

/** This cosigner's share of a key that all members have made together. */
export interface GeneratedKey {
  readonly chainId: string;
  readonly group: GroupPublic;
  readonly share: SigningShare;
  /** The SHA-256 of the run's context and of all members' commitments and proofs; 32 bytes. */
  readonly transcript: Uint8Array;
}

/** The current epoch, and the state of one chain's key on this cosigner. */
export interface Situation {
  readonly cluster: string;
  readonly epoch: Epoch;
  readonly threshold: number;
  readonly members: readonly Member[];
  /** Why this cosigner makes no key for the chain, for the operator. */
  readonly refusal: string | undefined;
  /** The share that is in use, if it was made in this epoch by all members. */
  readonly inUse: Pick<GeneratedKey, 'group' | 'transcript'> | undefined;
}

/** The 32-byte public key, or a text that tells the operator why no key was made. */
export type KeyOutcome = { readonly publicKey: Uint8Array } | { readonly problem: string };

/** All functions return at once. Callbacks are called later, and once. */
export interface KeyGenerationDeps {
  readonly name: string;
  readonly frost: KeyGenerator;
  readonly randomBytes: RandomBytes;
  sha256(bytes: Uint8Array): Uint8Array;
  sha512(bytes: Uint8Array): Uint8Array;
  situation(chainId: string): Situation;
  /**
   * Asks another cosigner.
   *
   * @param answered - takes the answer; or undefined and the reason
   */
  ask(peer: string, question: Uint8Array, answered: (answer: Uint8Array | undefined, reason: string) => void): void;
  /**
   * Stores a share separately from the shares in use.
   *
   * @param done - gets the problem if the write failed
   */
  hold(key: GeneratedKey, done: (problem: string | undefined) => void): void;
  /** Stores a held share with the shares in use, and then starts to sign with it. */
  use(key: GeneratedKey, done: (problem: string | undefined) => void): void;
  /** Reports the end of this member's run for the log, whichever cosigner started the run. */
  ended(chainId: string, outcome: KeyOutcome): void;
}

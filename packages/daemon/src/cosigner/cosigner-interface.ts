/** The interface between a cosigner and the process that runs it. */

import type { Logger } from '@quorumsign/base';
import type {
  EpochChange,
  EpochedStatus,
  GeneratedKey,
  KeyShareSet,
  LiveReadings,
  NamedChange,
  Order,
  OrderOutcome,
  SharedChain,
  WantedChange,
} from '@quorumsign/core';
import type { ShareFiles } from '@quorumsign/home';
import type { DurableLog } from '@quorumsign/home/store';
import type { AddressBook } from '@quorumsign/net/dial';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { CosignerConfig, CosignerObserver } from './config.js';
import type { CosignerStatus } from './cosigner-status.js';
import type { FatalReason } from './errors.js';
import type { SwitchLookout } from './node-keys.js';
import type { Rotations } from './rotations.js';

export interface Cosigner {
  /** Resolves when the cosigner can take requests. */
  start(): Promise<void>;
  /**
   * Hands leadership over, waits briefly for running requests, and closes the connections and the
   * store.
   */
  stop(): Promise<void>;
  status(): CosignerStatus;
  /** The `ready` of the status, without the work for each chain. */
  isReady(): boolean;
  /** @returns undefined when the hand-over has begun, else why not */
  transferLeadership(to?: string): string | undefined;
  /**
   * Applies the settings that can change without a restart: chains and their limits, floors and
   * policies, nodes, certificates. A chain that is gone keeps its mark and its key shares.
   *
   * @param added - the keys and shares of chains that are new in the configuration
   * @param blame - before an error that is due to one chain's entry, it is told that chain
   * @returns what changed, in words
   * @throws Error naming each setting that needs a restart (then nothing was changed); Problem `node`
   *   for a server that cannot start
   */
  reload(config: CosignerConfig, added: readonly SharedChain[], blame?: (chainId: string) => void): Promise<string[]>;
  /**
   * Destroys the key shares of a chain in memory. The configuration must not have it. Its mark stays.
   *
   * @returns false while a change of epoch may need them; then nothing was changed
   */
  forgetChain(chainId: string): boolean;
  /** Reads `CosignerDeps.signed` again, after the start. */
  recall(): void;
  /**
   * An operator says that a chain is at a height.
   *
   * @returns resolves when that is on disk
   * @throws Error for a chain that this cosigner does not sign for, or while it is in no epoch
   */
  allowJump(chainId: string, height: bigint): Promise<void>;
  /**
   * An operator proposes a change of epoch, and the others hear of it.
   *
   * @throws Error with the reason if that fails
   */
  proposeChange(wanted: WantedChange): NamedChange;
  /**
   * Looks whether a change would pass on every key on the disk. {@link authoriseChange} does that
   * itself.
   *
   * @throws Error with the chains and the remedy if it would not
   */
  assertNoKeyAside(): Promise<void>;
  /** Whether the shares of past epochs are still being destroyed, and why that has failed. */
  oldShares(): { readonly areGoing: boolean; readonly problem: string | undefined };
  /**
   * An operator authorises a change of epoch on this cosigner.
   *
   * @returns resolves when that is on disk
   * @throws Error with the reason if the cosigner refuses
   */
  authoriseChange(change: EpochChange): Promise<void>;
  /**
   * An operator withdraws this cosigner from the current change. It resolves and throws like
   * {@link authoriseChange}.
   */
  withdrawFromChange(): Promise<void>;
  /**
   * All cosigners make a key together, for a chain with `key: generate`. Takes some seconds.
   *
   * @returns the public key, 32 bytes, once all cosigners use their shares. A repeated call returns
   *   the same key
   * @throws Error with the reason if that fails
   */
  generateKey(chainId: string): Promise<Uint8Array>;
  /** An operator pauses or resumes a chain, for the whole cluster. It resolves within some seconds. */
  order(order: Order): Promise<OrderOutcome>;
  /** Takes what RPC endpoints show. It can be used before `start`. */
  readonly readings: ReadingsSink;
  /** The chains that have a next key. */
  readonly rotations: Rotations;
  /** The epoch, its members, and the change that is under way. */
  epochStatus(): EpochedStatus;
  /**
   * Asks all other cosigners something about themselves, see `CosignerDeps.answer`.
   *
   * @param msMax - the longest wait for each cosigner; default 4,000
   * @returns each cosigner's answer, or the reason why it gave none
   */
  askOthers(question: Uint8Array, msMax?: number): Promise<readonly OthersAnswer[]>;
  /** Resolves when the process must end. */
  readonly fatal: Promise<FatalReason>;
}

export interface ReadingsSink {
  /** The caller has verified the signature with a key of the validator. */
  precommitSeen(signBytes: Uint8Array, signature: Uint8Array): void;
  heightsSeen(chainId: string, liveReadings: LiveReadings): void;
}

export interface OthersAnswer {
  readonly name: string;
  readonly answer: Uint8Array | undefined;
  readonly problem: string | undefined;
}

export interface CosignerDeps {
  readonly logger: Logger;
  readonly observer: CosignerObserver;
  /** Finds the addresses of nodes and peers. Without it, names are looked up in this process. */
  readonly addressBook?: AddressBook | undefined;
  /** Receives each line of the Raft trace. */
  readonly raftTrace?: ((line: string) => void) | undefined;
  /** The open store. The cosigner owns it and closes it. */
  readonly store: DurableLog;
  /**
   * For each chain, a signed message from outside the store (Redis). The caller has verified it.
   * Under the reset number that the store had at the start, this cosigner signs nothing below it.
   */
  readonly signed?: ReadonlyMap<string, MarkRecord>;
  /** One set for each epoch of which this home has shares. The caller has checked each group, threshold and share. */
  readonly shareSets: readonly KeyShareSet[];
  readonly shareFiles: ShareFiles;
  /** The shares that an unfinished key generation left on disk. */
  readonly heldKeys?: readonly GeneratedKey[];
  /**
   * Answers a question of another cosigner, which may lie. The peer gets no answer if this function
   * is missing or rejects.
   */
  readonly answer?: (question: Uint8Array, peer: string) => Promise<Uint8Array>;
  /**
   * The change that has admitted this cosigner. Its operator has authorised it by starting this
   * home.
   */
  readonly admittedBy?: EpochChange | undefined;
  /**
   * `start` leaves out a chain whose floor is refused or whose server cannot listen, and tells this.
   * If it is missing or throws, `start` fails.
   */
  readonly leftOut?: ((chainId: string, error: unknown) => void) | undefined;
  /** `start` waits for this before it meets the nodes. It must not reject. */
  readonly beforeNodes?: (() => Promise<void>) | undefined;
  /** A node asks for a height that the chain has left behind. It must not throw. */
  readonly lookBack?: ((chainId: string, height: bigint) => void) | undefined;
  /** Without it, only an operator gives the height of a next key. */
  readonly switchLookout?: SwitchLookout | undefined;
  /** Why this cosigner takes part in making no key, if so. */
  readonly noNewKey?: string | undefined;
  /** Why a scheduled refresh has to wait, if it has to. It is asked every second, and must not block. */
  readonly refreshWaitsFor?: (() => string | undefined) | undefined;
}

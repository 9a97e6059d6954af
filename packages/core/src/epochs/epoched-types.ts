/**
 * The inputs and outputs of a cosigner across epochs. Those of one epoch's core are in `types.ts`.
 */

import type { RawBytesPolicy } from '@quorumsign/sign-state';
import type { EpochChange, EpochMember } from '../gen/cosigner/cosigner.js';
import type { Epoch } from '../signing/epoch.js';
import type { ChainLimits } from '../signing/limits.js';
import type { CoreStatus } from '../signing/status-types.js';
import type { CoreOptions, KeyShareSet, Priority, SharedChain } from '../signing/types.js';
import type { PartyProgress } from './ceremony/progress.js';
import type { NamedChange } from './planning/epoch-change.js';

export interface EpochedOptions extends Omit<CoreOptions, 'epoch' | 'members' | 'threshold' | 'chains'> {
  readonly cluster: string;
  /** The epochs that this cosigner has shares of: the epoch that its store is of, and others. */
  readonly shareSets: readonly KeyShareSet[];
  /** The signing policy of each chain; chains without an entry are not signed for. */
  readonly policies: ReadonlyMap<string, ChainPolicy>;
}

export interface ChainPolicy {
  readonly limits: ChainLimits;
  readonly rawBytes: RawBytesPolicy;
  readonly priority?: Priority | undefined;
  readonly standBy?: boolean | undefined;
  /** As in `CoreChain`. If it is true when a chain is added, its first height is not left out. */
  readonly neverSigned?: boolean | undefined;
}

/**
 * A chain as the configuration has it. It comes with its key and share when it is added while
 * running.
 */
export interface ConfiguredChain extends ChainPolicy, Partial<Omit<SharedChain, 'chainId'>> {
  readonly chainId: string;
}

export interface EpochedStatus extends CoreStatus {
  readonly epoch: Epoch;
  /** When the epoch began here, ms since 1970; 0: not known. */
  readonly begunMs: number;
  /** Of the epoch; empty and 0 while this cosigner is in none. */
  readonly members: readonly EpochMember[];
  readonly threshold: number;
  /** The chains that a change passes on, whether the configuration lists them or not. */
  readonly sharedChainIds?: readonly string[];
  /**
   * A pooled recovery has begun this epoch with old shares, and every operator has approved new ones.
   * `gone`: the members that took no part.
   */
  readonly pooledRecovery?: { readonly gone: readonly string[] } | undefined;
  /** No share of this epoch leaves any more, because the next one begins. */
  readonly isClosed: boolean;
  /** The end of the last change is on its way to the disk. Only then are the old shares destroyed. */
  readonly isEnding?: boolean;
  /** The change that is under way. */
  readonly change:
    | {
        readonly epoch: number;
        readonly id: string;
        readonly content: EpochChange;
        readonly withdrawn: boolean;
        readonly begun: readonly string[];
        /** Whether another change can follow. */
        readonly isSettled: boolean;
        readonly parties: readonly PartyProgress[];
      }
    | undefined;
  /** Changes that can be authorised. */
  readonly proposals: readonly NamedChange[];
}

export type BriefStatus = Omit<EpochedStatus, 'chains' | 'signers'>;

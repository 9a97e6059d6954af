import type { DealtShareSet, Epoch, EpochMember, GeneratedKey, SealedSeeds } from '@quorumsign/core';

/** The shares of a cosigner on its disk. */
export interface ShareFiles extends SealedSeeds {
  /** Reads what `sealedSeedOf` answers. That runs on the signing thread, which must wait for no disk. */
  readSeeds?(): Promise<void>;
  /** Writes the shares of an epoch. @param members - the epoch's members, with their addresses */
  write(shareSet: DealtShareSet, members: readonly EpochMember[]): Promise<void>;
  /**
   * Removes the shares that an epoch has of these chains, whose keys were passed on.
   *
   * @param inUse - the epochs whose shares are still needed
   */
  remove(epoch: Epoch, chainIds: readonly string[], inUse?: readonly Epoch[]): Promise<void>;
  /**
   * Describes each key on the disk that is not the key of one of these chains, with its remedy.
   *
   * @param epoch - the current one; number 0: this cosigner was removed
   */
  keysAside?(epoch: Epoch, chainIds: readonly string[]): Promise<string[]>;
  /**
   * Stores a new share separately from the shares in use. It replaces any held share of the same
   * chain.
   */
  hold(key: GeneratedKey): Promise<void>;
  /** Stores a held share with the epoch's shares, which puts it in use. */
  use(key: GeneratedKey, epoch: Epoch): Promise<void>;
}

/**
 * The share files of a home, while a cosigner uses them. One thing is done after the other.
 * Otherwise a share that is destroyed could come back when it is encrypted to other keys at the
 * same time.
 */

import { basename, extname } from 'node:path';
import { isProblem, Problem } from '@quorumsign/base';
import type { DealtShareSet, Epoch, EpochMember, GeneratedKey, SealedSeeds } from '@quorumsign/core';
import type { Frost } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';
import { oneAtATime } from '../files/several.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { addressOf } from '../keystore/ed25519.js';
import { encryptShares, listAllShares, sharesWithoutBackup } from '../keystore/encrypt-shares.js';
import { type FurtherChain, writeFurtherShare } from '../keystore/further-chain.js';
import { holdShare, useHeldShare } from '../keystore/held-shares.js';
import { createHomeKey, type HomeKey, hasHomeKey } from '../keystore/home-key.js';
import { removeKeyOfChain } from '../keystore/remove-key.js';
import { restoredText, restoreKeys } from '../keystore/restore-keys.js';
import { keepSealedSeed, readSealedSeeds } from '../keystore/seed-files.js';
import { chainIdOf } from '../keystore/share-files.js';
import { shareSetFolder, writeShareSet } from '../keystore/share-sets.js';
import { keepSpares, type OpenedKey } from '../keystore/spare-shares.js';
import { removeShareSet } from '../keystore/spent-shares.js';
import { describeKeysAside, keptText } from './keys-aside.js';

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

export interface HomeShares extends ShareFiles {
  /**
   * Undefined before {@link setBackupKeys}, and if the shares are in the clear or each has the
   * passphrase.
   */
  homeKey(): HomeKey | undefined;
  /** Gives a home without a key one, for all shares from now on. @throws Problem `key` */
  createKey(passphrase: string): Promise<void>;
  /** @throws Problem `HOME` if new shares need the key of the home, and it has none */
  assertHasKey(): void;
  /**
   * From now on, shares are encrypted to these backup keys too. Those that are there are encrypted
   * anew, unless they are already. The first call opens the key of the home.
   *
   * @param passphrase - for the key of the home, and for shares that have the passphrase themselves
   * @param bad - takes each share that cannot be encrypted anew. Without it, that is an error
   * @returns how many shares were encrypted anew
   * @throws Problem `key`
   */
  setBackupKeys(backup: readonly string[], passphrase: string | undefined, bad?: BadChains): Promise<number>;
  /**
   * Gives further chains the shares of others, locked as all shares of this home.
   *
   * @param options - the epoch, this cosigner's identifier in it, and the passphrase if a share has
   *   it
   * @throws Problem `key`
   */
  writeFurther(chains: readonly FurtherChain[], options: FurtherOptions): Promise<void>;
  /** Destroys the files of one of a chain's two keys. @throws Problem `key` */
  removeKey(chainId: string, address: string): Promise<void>;
  /** Undoes what old files have overwritten. @returns warnings. @throws Problem `key` */
  restoreKeys(): Promise<string[]>;
  /** Protects shares that were just opened from old files. @returns a warning if that fails */
  keepSpares(epoch: Epoch, keys: readonly OpenedKey[]): Promise<string[]>;
}

export interface FurtherOptions {
  readonly epoch: Epoch;
  readonly identifier: number;
  readonly passphrase: string | undefined;
  readonly frost: Frost;
}

export interface HomeSharesOptions {
  readonly cluster: string;
  /** The `shares` folder of the home. */
  readonly directory: string;
  readonly isEncrypted: boolean;
  readonly workFactor: number | undefined;
}

export function createHomeShares(options: HomeSharesOptions): HomeShares {
  const { cluster, directory, isEncrypted, workFactor } = options;
  let homeKey: HomeKey | undefined;
  let backup: readonly string[] = [];
  let seeds: ReadonlyMap<string, Uint8Array> = new Map();
  const inTurn = oneAtATime();
  /** @throws Problem `HOME` */
  const lock = () => {
    // Never in the clear beside encrypted ones.
    if (homeKey === undefined && isEncrypted)
      throw new Problem(
        'HOME',
        'New key shares cannot be encrypted, because this cosigner has started without shares/home.key. Do what quorumsign config check says, and restart this cosigner',
      );
    return { directory, homeKey, backup };
  };
  return {
    homeKey: () => homeKey,
    createKey: (passphrase) =>
      inTurn(async () => {
        homeKey = await createHomeKey({ directory, passphrase, workFactor });
      }),
    assertHasKey: () => void lock(),
    sealedSeedOf: (groupKey) => seeds.get(addressOf(groupKey)),
    readSeeds: async () => {
      seeds = await readSealedSeeds(directory);
    },
    write: ({ epoch, threshold, chains }, members) =>
      inTurn(async () => {
        // First, because the dealers may leave as soon as this member holds its shares.
        for (const { group, sealedSeeds = [] } of chains)
          await keepSealedSeed(directory, addressOf(group.groupKey), sealedSeeds);
        await writeShareSet(lock(), { cluster, epoch, threshold, members }, chains);
        await keepSpares(directory, epoch, chains.filter(isNextKey));
      }),
    hold: (key) => inTurn(async () => holdShare({ ...lock(), chainId: key.chainId }, key)),
    use: (key, epoch) =>
      inTurn(async () => {
        await restoreKeys(directory);
        await useHeldShare({ ...lock(), chainId: key.chainId }, epoch, key);
        await keepSpares(directory, epoch, [key].filter(isNextKey));
      }),
    restoreKeys: () => inTurn(async () => (await restoreKeys(directory)).map(restoredText)),
    keepSpares: (epoch, keys) => inTurn(() => keepSpares(directory, epoch, keys)).then(() => [], noSpareWarnings),
    remove: (epoch, chainIds, inUse) => inTurn(() => removeShareSet(directory, epoch, chainIds, inUse)),
    removeKey: (chainId, address) => inTurn(() => removeKeyOfChain(directory, chainId, address)),
    keysAside: (epoch, chainIds) =>
      inTurn(async () => {
        await restoreKeys(directory);
        if (epoch.number === 0) return (await listDiskShares(directory)).map(keptText);
        return await describeKeysAside(directory, epoch, chainIds);
      }),
    setBackupKeys: (keys, passphrase, bad) =>
      inTurn(async () => {
        const shares = await sharesWithoutBackup(directory, keys, bad && ((chainId, error) => bad.add(chainId, error)));
        const encrypt = async (some: typeof shares): Promise<number> => {
          homeKey = await encryptShares(directory, some, { homeKey, passphrase, workFactor, backup: keys });
          return some.length;
        };
        // A wrong passphrase is no problem of one chain.
        await encrypt([]);
        const count = await encrypt(shares).catch(async (error: unknown) => {
          if (bad === undefined || !isProblem(error, 'key')) throw error;
          let done = 0;
          for (const share of shares) {
            const chainId = chainIdOf(basename(share.file, extname(share.file))) ?? share.file;
            done += (await forChain(bad, chainId, () => encrypt([share]))) ?? 0;
          }
          return done;
        });
        backup = keys;
        return count;
      }),
    writeFurther: (chains, { epoch, identifier, passphrase, frost }) =>
      inTurn(async () => {
        const folder = shareSetFolder(directory, epoch);
        const lock = { homeKey, backup, passphrase, workFactor };
        for (const chain of chains)
          await writeFurtherShare({ directory: folder, identifier, ...lock, ...chain }, frost);
      }),
  };
}

/** Any other new key is the first one under its file's name, so no old file can overwrite it. */
function isNextKey({ chainId }: OpenedKey): boolean {
  return chainOfKeyId(chainId) !== chainId;
}

/** A home that cannot be written still signs. */
function noSpareWarnings(error: unknown): string[] {
  if (!isProblem(error, 'key')) throw error;
  return [`A key share has no spare, so old files could overwrite it. Fix this and restart: ${error.message}`];
}

/**
 * Refuses backup keys for shares in the clear: the copies would be readable by everybody. With
 * the setting `backup`, the keys are for `quorumsign backup`, which encrypts everything.
 *
 * @param directory - the `shares` folder of a home
 * @throws Problem `HOME`, `key`
 */
export async function checkBackupKeys(directory: string, { keys, backup }: Config): Promise<void> {
  if (keys.backup.length === 0 || backup !== undefined) return;
  const shares = await listAllShares(directory);
  const clear = shares.find(({ encrypted }) => !encrypted)?.file;
  if (clear === undefined && (shares.length > 0 || (await hasHomeKey(directory)))) return;
  const found = clear === undefined ? `there is no home.key in ${directory}` : `${clear} is not encrypted`;
  const problem = `keys.backup needs encrypted shares, but ${found}; take keys.backup out of quorumsign.yaml, or set backup.directory or backup.required too. Such shares are encrypted only by the command quorumsign backup`;
  throw new Problem('HOME', problem);
}

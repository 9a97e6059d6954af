/** The epoch that a home is in, for commands that read its files. The cosigner may be running. */

import { isProblem, Problem } from '@quorumsign/base';
import { FIRST_EPOCH, foldRecords, type KeyShareSet } from '@quorumsign/core';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { listEpochs, shareSetFolder } from '../keystore/share-sets.js';
import { readStore } from '../store/node-store.js';
import { keptText } from './keys-aside.js';
import { membersOf } from './load-shares.js';

export interface CurrentEpoch extends Omit<KeyShareSet, 'chains'> {
  /** The folder with its shares. */
  readonly directory: string;
}

/**
 * @returns undefined for a newcomer, which is in no epoch yet. Without a readable store, the latest
 *   epoch of which there are shares
 * @throws Problem `REMOVED`; `HOME` if the shares of the epoch are missing; Problem `key`
 */
export async function readCurrentEpoch(home: string, config: Config): Promise<CurrentEpoch | undefined> {
  const { store, shares } = homePaths(home);
  const epochs = await listEpochs(shares);
  const { epoch, left } = await readStore(store).then(
    ({ records }) => {
      const { epoch: current, changes } = foldRecords(records);
      return { epoch: current, left: changes.left };
    },
    (error: unknown) => {
      // The store knows the epoch, so it must not be guessed.
      if (isProblem(error, 'STORE_VERSION')) throw error;
      if (isProblem(error, 'store', 'STORE_CONTENT')) return { epoch: epochs.at(-1)?.epoch ?? FIRST_EPOCH, left: 0 };
      throw error;
    },
  );
  if (epoch.number === 0 && left > 0) {
    const kept = (await listDiskShares(shares)).map(keptText);
    throw removedFromCluster(config.cosigner, left, kept);
  }
  if (epoch.number === 0) return undefined;
  if (epoch.name === '') return { epoch, members: membersOf(config), threshold: config.threshold, directory: shares };
  const described = epochs.find((each) => each.epoch.name === epoch.name);
  const directory = shareSetFolder(shares, epoch);
  if (described !== undefined) return { ...described, directory };
  const problem = `the shares of epoch ${epoch.number} are missing from ${directory}; copy this directory from a backup, never store/`;
  throw new Problem('HOME', problem);
}

/** @param kept - describes each share that is still there */
export function removedFromCluster(cosigner: string, epoch: number, kept: readonly string[]): Problem {
  const shares = kept.length > 0 ? `. ${kept.join('. ')}` : ', and its shares are destroyed. Nothing needs it';
  return new Problem('REMOVED', `this home of ${cosigner} is out since epoch ${epoch} has ended${shares}`);
}

/**
 * Brings a key that a change of epoch has left behind into the current epoch.
 *
 * If the members and the threshold are still the same, each cosigner copies its own old share, and
 * no secret leaves a machine. Otherwise t old shares are brought together, and dealt anew.
 *
 * Both ways need a floor. The stores may not know any more what was signed with the key: a recovery
 * asks for no height of such a chain. Neither way removes a share.
 */

import { refusedUnchanged, shellWord } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/permissions.js';
import type { ConfiguredHome } from '../context.js';
import { homePaths } from '../home-paths.js';
import { copyDiskShare, type DiskShare, listDiskShares } from '../keystore/disk-shares.js';
import { readGroup } from '../keystore/share-files.js';
import { assertNotRetired } from '../retired.js';
import { type CurrentEpoch, readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { findLeftBehind, keyName } from '../shares-in-use/keys-aside.js';
import { groupProblem } from '../shares-in-use/listed-chains.js';
import { findOldShares, type OldShares } from './old-shares.js';

export interface RescuePlan extends ConfiguredHome {
  readonly chainId: string;
  readonly current: CurrentEpoch;
}

/** @throws Problem `RETIRED`, `REFUSED` */
export async function planRescue({ home, config }: ConfiguredHome, chainId: string): Promise<RescuePlan> {
  await assertNotRetired(home);
  const current = await readCurrentEpoch(home, config);
  if (current === undefined) throw refusedUnchanged('This cosigner is in no epoch yet. Run the command on a member');
  return { home, config, chainId, current };
}

/** A second run changes nothing. @returns the share. @throws Problem `REFUSED`, `key` */
export async function rescueInPlace({ home, config, chainId, current }: RescuePlan): Promise<DiskShare> {
  await assertNotRootIn(home);
  const directory = homePaths(home).shares;
  const left = await findLeftBehind(directory, current.epoch);
  const [share, another] = left.filter((each) => each.chainId === chainId);
  const inUse = (await sharesOf(directory, current)).find((each) => each.chainId === chainId);
  if (share === undefined) {
    if (inUse !== undefined) return inUse;
    const found = left.length === 0 ? '' : `, only of ${left.map(keyName).join(', ')}`;
    throw refusedUnchanged(`This home has no old key share of ${chainId}${found}. ${fromOthers(chainId, 'enough')}`);
  }
  if (inUse !== undefined)
    throw refusedUnchanged(
      `This cosigner has another key for the chain: ${keyName(inUse)}. The old key, ${keyName(share)}, can go only to another cluster. ${fromOthers(chainId, 'enough')}`,
    );
  if (another !== undefined)
    throw refusedUnchanged(
      `This home has old key shares of ${chainId} in ${share.folder} and in ${another.folder}. On every cosigner, leave those of the same epoch, and move the others to a safe place outside ${directory}`,
    );
  const group = await readGroup(share.folder, chainId);
  if (groupProblem(current, chainId, group) !== undefined)
    throw refusedUnchanged(
      `The members or the threshold have changed since the key of ${keyName(share)} was left behind, so its shares do not fit. ${fromOthers(chainId, `${group.threshold}`)}`,
    );
  if (config.chains.find((each) => each.chainId === chainId)?.floor === undefined)
    throw refusedUnchanged(
      `First add ${chainId} to quorumsign.yaml with a floor: a height above all that its key has signed, or "0" if it has never signed. Then run this command again`,
    );
  await copyDiskShare(share, current.directory);
  return share;
}

export interface RescueSources extends RescuePlan {
  /** Copies of `shares/` of the cosigners that had the key. */
  readonly from: readonly string[];
  /** None, one for all of `from`, or one for each. */
  readonly passphraseFiles: readonly string[];
}

/** The old shares for `dealAgain`. It opens none. @throws Problem `USAGE`, `REFUSED`, `key` */
export async function findRescuedKey({
  home,
  chainId,
  current,
  from,
  passphraseFiles,
}: RescueSources): Promise<OldShares> {
  const old = await findOldShares(chainId, from, passphraseFiles);
  const { address } = old;
  const inUse = (await sharesOf(homePaths(home).shares, current)).find((each) => each.address === address);
  if (inUse !== undefined) throw refusedUnchanged(`This cluster has that key already, as ${keyName(inUse)}`);
  return old;
}

async function sharesOf(directory: string, current: CurrentEpoch): Promise<DiskShare[]> {
  return (await listDiskShares(directory)).filter(({ folder }) => folder === current.directory);
}

function fromOthers(chainId: string, count: string): string {
  return `Copy shares/ of ${count} of the cosigners that had the key to one machine, from their homes or backups. There run quorumsign keys rescue --chain-id ${shellWord(chainId)} --from DIR --from DIR --floor HEIGHT --out DIR`;
}

/**
 * The files of a validator that moves to tmkms: their names, their content, and whether they are
 * right.
 */

import { join } from 'node:path';
import { clampedFromSecret, type Frost } from '@quorumsign/frost';
import {
  addressOf,
  chainFileName,
  KeystoreError,
  readGroup,
  readHomeKey,
  readShare,
  renderSignerState,
  renderTmkmsKey,
  writePrivateFile,
} from '@quorumsign/keystore';
import type { HomeContext } from '../context.js';
import { dealKey } from '../create/deal-key.js';
import { HomeError } from '../errors.js';
import { homePaths } from '../home-paths.js';
import type { CurrentEpoch } from '../shares/current-epoch.js';
import { identifierIn } from '../shares/load-shares.js';
import type { StoppedSigner } from '../store/last-signer.js';

const PREFIX_BYTES = 32;

export interface ExportedChain {
  readonly chainId: string;
  readonly address: string;
  /** Content of the key file. Secret. */
  readonly key: string;
  /** Content of the state file. */
  readonly state: string;
}

export function exportedFiles(folder: string, chainId: string): { readonly key: string; readonly state: string } {
  const name = join(folder, chainFileName(chainId));
  return { key: `${name}-consensus.key`, state: `${name}-state.json` };
}

/**
 * Opens the keys, and makes the content of the files.
 *
 * @param passphrase - undefined if the shares are in the clear
 * @throws KeystoreError; HomeError `REFUSED` for a key that tmkms would load as another one
 */
export async function openChains(
  { home, config, markOf }: StoppedSigner,
  current: CurrentEpoch,
  chainIds: readonly string[],
  passphrase: string | undefined,
  frost: Frost,
  context: HomeContext,
): Promise<ExportedChain[]> {
  const { directory } = current;
  const lock = passphrase === undefined ? undefined : { directory: homePaths(home).shares, passphrase };
  const homeKey = lock && (await readHomeKey(lock));
  const identifier = identifierIn(current, config);
  const chains: ExportedChain[] = [];
  for (const chainId of chainIds) {
    const group = await readGroup(directory, chainId);
    frost.checkGroup(group);
    const share = await readShare({ directory, chainId, homeKey, passphrase, identifier, group }, frost);
    // With a threshold of 1, each share is the secret of the group itself.
    const scalar = share.reveal(clampedFromSecret);
    share.destroy();
    if (scalar === undefined) throw notForTmkms(chainId);
    const prefix = context.randomBytes(PREFIX_BYTES);
    const key = renderTmkmsKey(scalar, prefix);
    for (const secret of [scalar, prefix]) secret.fill(0);
    chains.push({
      chainId,
      address: addressOf(group.groupKey),
      key,
      state: renderSignerState(markOf(chainId), 'tmkms'),
    });
  }
  return chains;
}

export async function writeChains(folder: string, chains: readonly ExportedChain[]): Promise<void> {
  for (const { chainId, key, state } of chains) {
    const files = exportedFiles(folder, chainId);
    await writePrivateFile(files.state, state);
    await writePrivateFile(files.key, key);
  }
}

/** Whether each key file is there and gives this address when it is read again. */
export async function areExported(
  folder: string,
  chains: readonly Pick<ExportedChain, 'chainId' | 'address'>[],
  frost: Frost,
  context: HomeContext,
): Promise<boolean> {
  for (const { chainId, address } of chains) {
    const keyFile = exportedFiles(folder, chainId).key;
    try {
      const read = await dealKey({ keyFile, threshold: 1, identifiers: [1], epoch: 1 }, frost, context);
      for (const share of read.shares) share.destroy();
      if (read.address !== address) return false;
    } catch (error) {
      if (error instanceof KeystoreError) return false;
      throw error;
    }
  }
  return chains.length > 0;
}

function notForTmkms(chainId: string): HomeError {
  return new HomeError({
    code: 'REFUSED',
    problem:
      `tmkms cannot use the key of ${chainId}, and would load it as another key: tmkms sets four bits of every key, and here they are different. ` +
      'All cosigners have made this key together (keys generate), or an early version made it. Keep signing with this cosigner, or take others in again: quorumsign members change --add. To export the other keys without this one, back up shares/ and move its files out of it; nothing was changed',
  });
}

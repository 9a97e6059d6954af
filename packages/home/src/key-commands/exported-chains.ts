/** Opens the keys of an export, writes their files in any format, and reads them back. */

import { join } from 'node:path';
import { isProblem } from '@quorumsign/base';
import { FrostError } from '@quorumsign/frost';
import { writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { addressOf } from '../keystore/ed25519.js';
import { readHomeKey } from '../keystore/home-key.js';
import { findSealedSeed } from '../keystore/seed-files.js';
import { readGroup, readShare } from '../keystore/share-files.js';
import { renderSignerState } from '../other-signers/render-state.js';
import type { CurrentEpoch } from '../shares-in-use/current-epoch.js';
import { identifierIn } from '../shares-in-use/load-shares.js';
import type { StoppedSigner } from '../state/last-signer.js';
import type { ExportFormat, FormatTools } from './export-formats.js';

export interface ExportedChain {
  readonly chainId: string;
  readonly address: string;
  /** Contents of the key files. Secret. Empty while this cosigner has only a share of the key. */
  readonly keys: readonly string[];
  /** What could not be checked without the whole key. */
  readonly unchecked: readonly string[];
  /** Content of the state files. */
  readonly state: string;
}

interface Opening {
  readonly current: CurrentEpoch;
  readonly chainIds: readonly string[];
  /** Undefined if the shares are in the clear. */
  readonly passphrase: string | undefined;
  readonly format: ExportFormat;
}

/**
 * Opens the keys, and makes the content of the files.
 *
 * @throws Problem `key`, `REFUSED` for a key that does not fit the format
 */
export async function openChains(
  { home, config, markOf }: StoppedSigner,
  { current, chainIds, passphrase, format }: Opening,
  tools: FormatTools,
): Promise<ExportedChain[]> {
  const { directory } = current;
  const { shares } = homePaths(home);
  const homeKey = passphrase === undefined ? undefined : await readHomeKey({ directory: shares, passphrase });
  const identifier = identifierIn(current, config);
  const chains: ExportedChain[] = [];
  for (const chainId of chainIds) {
    const group = await readGroup(directory, chainId);
    tools.frost.checkGroup(group);
    const address = addressOf(group.groupKey);
    const key = { chainId, groupKey: group.groupKey, seed: await findSealedSeed(shares, address) };
    const unchecked = format.check(key);
    const state = renderSignerState(markOf(chainId), format.signer);
    const share = await readShare({ directory, chainId, homeKey, passphrase, identifier, group }, tools.frost);
    try {
      // With a threshold of 1, each share is the secret of the group itself.
      const isWhole = current.threshold === 1;
      const keys = isWhole ? share.reveal((secret) => format.render(key, secret, tools)) : [];
      chains.push({ chainId, address, keys, state, unchecked: isWhole ? [] : unchecked });
    } finally {
      share.destroy();
    }
  }
  return chains;
}

export async function writeChains(
  folder: string,
  chains: readonly ExportedChain[],
  format: ExportFormat,
): Promise<void> {
  for (const { chainId, keys, state } of chains) {
    const paths = format.paths(chainId);
    for (const path of paths.states) await writePrivateFile(join(folder, path), state);
    for (const [at, path] of paths.keys.entries()) {
      const key = keys[at];
      if (key === undefined) throw new Error(`expected the content of ${path}`);
      await writePrivateFile(join(folder, path), key);
    }
  }
}

/** Whether the key files are there, and give these addresses when they are read again. */
export async function areExported(
  folder: string,
  chains: readonly Pick<ExportedChain, 'chainId' | 'address'>[],
  format: ExportFormat,
  tools: FormatTools,
): Promise<boolean> {
  for (const { chainId, address } of chains) {
    const files = format.paths(chainId).keys.map((path) => join(folder, path));
    try {
      if ((await format.addressIn(files, tools)) !== address) return false;
    } catch (error) {
      if (isProblem(error, 'key') || error instanceof FrostError) return false;
      throw error;
    }
  }
  return chains.length > 0;
}

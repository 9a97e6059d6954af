/**
 * Makes key shares for the members of a cluster that exists, in a folder from which the operator
 * copies them. The steps are `planSplit`, `dealToMembers` for each key, and `writeSplit`. Only the
 * last one writes.
 */

import { join, resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { type DealtKey, dealKey, type KeyPlan } from '../create/deal-key.js';
import { assertNothingThere, writeFreshFolder } from '../create/fresh-folder.js';
import { turnSharesIntoSecret } from '../create/helm-secrets.js';
import { homePaths } from '../home-paths.js';
import { makePrivateFolder, writePrivateFile } from '../keystore/private-file.js';
import { keepSealedSeed } from '../keystore/seed-files.js';
import { listShares, writeShare } from '../keystore/share-files.js';
import { shareSetFolder } from '../keystore/share-sets.js';
import { addressOf } from '../keystore/validator-key.js';
import { type CurrentEpoch, readCurrentEpoch } from '../shares/current-epoch.js';
import { assertNewChain, assertRoom, type WantedChain } from './new-chains.js';
import type { ShareLocks } from './share-locks.js';

export interface SplitRequest extends ConfiguredHome {
  readonly chains: readonly WantedChain[];
  readonly out: string;
  /** The key was left behind, so its chain may be listed already. */
  readonly isRescued: boolean;
  /** Names the chain that fails the plan. */
  readonly onBadChain?: ((chainId: string) => void) | undefined;
}

/** For whom the shares are, and where they are written. */
export interface SplitTarget {
  readonly current: CurrentEpoch;
  readonly out: string;
}

/** @throws Problem `USAGE`, `HOME`, `WOULD_OVERWRITE`; KeystoreError */
export async function planSplit(request: SplitRequest): Promise<SplitTarget> {
  const { home, config, chains } = request;
  const current = await epochForKey(home, config);
  const onDisk = (await listShares(current.directory)).map(({ chainId }) => chainId);
  const cluster = { home, config, directory: current.directory, onDisk };
  for (const chain of chains) {
    try {
      assertNewChain(chain, cluster, request.isRescued);
    } catch (error) {
      request.onBadChain?.(chain.chainId);
      throw error;
    }
  }
  assertRoom(chains, cluster);
  return { current, out: await freshOut(request) };
}

/** Without a file, the key is new. @throws as `dealKey` */
export async function dealToMembers(
  context: Pick<HomeContext, 'randomBytes'>,
  { target, keyFile }: { readonly target: SplitTarget; readonly keyFile: string | undefined },
): Promise<DealtKey> {
  return await dealKey({ keyFile, ...holdersOf(target.current) }, await loadFrost(), context);
}

export function holdersOf({ members, threshold, epoch }: CurrentEpoch): Omit<KeyPlan, 'keyFile'> {
  return { threshold, identifiers: members.map(({ identifier }) => identifier), epoch: epoch.number };
}

export interface DealtFolder extends ShareLocks<{ readonly recipient: string }> {
  readonly target: SplitTarget;
  readonly keys: readonly DealtShares[];
  readonly isHelm: boolean;
  readonly readme: string;
  /** Progress: a passphrase takes seconds for each share. */
  onWritten(cosigner: string): void;
}

export interface DealtShares extends Pick<DealtKey, 'group' | 'shares' | 'sealedSeed'> {
  /** A chain id, or the id of its next key. */
  readonly keyId: string;
}

/** Writes a folder or a Secret for each member, and destroys the shares in memory. */
export async function writeSplit(
  context: HomeContext,
  { target: { out, current }, keys, passphrase, homeKeys, isHelm, readme, onWritten }: DealtFolder,
): Promise<void> {
  const { members, epoch } = current;
  const workFactor = context.shareWorkFactor === undefined ? {} : { workFactor: context.shareWorkFactor };
  try {
    await writeFreshFolder(out, context, async (building) => {
      for (const { name, identifier: id } of members) {
        const root = join(building, name, 'shares');
        // A Secret has no directories.
        const directory = isHelm ? root : shareSetFolder(root, epoch);
        await makePrivateFolder(directory);
        const recipient = homeKeys?.get(name)?.recipient;
        for (const { keyId, group, shares, sealedSeed } of keys) {
          await keepSealedSeed(root, addressOf(group.groupKey), [sealedSeed]);
          const share = shares.find(({ identifier }) => identifier === id);
          if (share === undefined) throw new Error(`expected a dealt share ${id}`);
          await writeShare({ directory, chainId: keyId, recipient, passphrase, ...workFactor }, group, share);
        }
        if (isHelm) await turnSharesIntoSecret(building, name, directory);
        onWritten(name);
      }
      await writePrivateFile(join(building, 'README.txt'), readme);
    });
  } finally {
    for (const share of keys.flatMap(({ shares }) => shares)) share.destroy();
  }
}

/** Where the shares are written. @throws Problem `WOULD_OVERWRITE` */
export async function freshOut(request: Pick<SplitRequest, 'home' | 'out'>): Promise<string> {
  const out = resolve(request.out);
  // In a home that has no key yet, the default folder is empty. It must not get everybody's shares.
  if (out === resolve(homePaths(request.home).shares)) throw new Problem({ code: 'WOULD_OVERWRITE', path: out });
  await assertNothingThere(out);
  return out;
}

/** Shares are for the members of the current epoch. @throws Problem `HOME` for a newcomer */
export async function epochForKey(home: string, config: Config): Promise<CurrentEpoch> {
  const current = await readCurrentEpoch(home, config);
  if (current !== undefined) return current;
  throw new Problem({ code: 'HOME', problem: 'this cosigner is in no epoch yet; run this on another one' });
}

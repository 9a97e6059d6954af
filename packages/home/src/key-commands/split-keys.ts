/**
 * Makes key shares for the members of a cluster that exists, in a folder from which the operator
 * copies them. The steps are `planSplit`, `dealToMembers` for each key, and `writeSplit`. Only the
 * last one writes.
 */

import { join, resolve } from 'node:path';
import { Problem, usageError } from '@quorumsign/base';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import {
  type DealtKey,
  type DealtShares,
  dealKey,
  destroyShares,
  type KeyPlan,
  packShares,
  placeShares,
} from '../create/deal-key.js';
import { assertNothingThere, writeFreshFolder } from '../create/fresh-folder.js';
import { turnSharesIntoSecret } from '../create/helm.js';
import { writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { addressIn } from '../keystore/disk-shares.js';
import { addressOf } from '../keystore/ed25519.js';
import { listShares } from '../keystore/share-files.js';
import { shareSetFolder } from '../keystore/share-sets.js';
import { type CurrentEpoch, readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { readNextKey } from '../shares-in-use/next-keys.js';
import type { ShareLocks } from './home-key.js';
import { assertNewChain, assertRoom, type WantedChain } from './new-chains.js';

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

/** @throws Problem `USAGE`, `HOME`, `WOULD_OVERWRITE`, `key` */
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
  return await dealKey(context, { keyFile, ...holdersOf(target.current) });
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

/** Writes a folder or a Secret for each member, and destroys the shares in memory. */
export async function writeSplit(
  context: HomeContext,
  { target: { out, current }, keys, passphrase, homeKeys, isHelm, readme, onWritten }: DealtFolder,
): Promise<void> {
  const { members, epoch } = current;
  const workFactor = context.shareWorkFactor;
  try {
    await writeFreshFolder(out, context, async (building) => {
      for (const { name, identifier: id } of members) {
        const root = join(building, name, 'shares');
        // A Secret has no directories.
        const directory = isHelm ? root : shareSetFolder(root, epoch);
        const recipient = homeKeys?.get(name)?.recipient;
        const packed = await packShares(keys, id, { recipient, passphrase, workFactor });
        await placeShares({ shares: root, directory }, packed);
        if (isHelm) await turnSharesIntoSecret(building, name, directory);
        onWritten(name);
      }
      await writePrivateFile(join(building, 'README.txt'), readme);
    });
  } finally {
    destroyShares(keys);
  }
}

/** Where the shares are written. @throws Problem `WOULD_OVERWRITE` */
async function freshOut(request: Pick<SplitRequest, 'home' | 'out'>): Promise<string> {
  const out = resolve(request.out);
  // In a home that has no key yet, the default folder is empty. It must not get everybody's shares.
  if (out === resolve(homePaths(request.home).shares)) throw new Problem('WOULD_OVERWRITE', `${out} exists`);
  await assertNothingThere(out);
  return out;
}

/** Shares are for the members of the current epoch. @throws Problem `HOME` for a newcomer */
async function epochForKey(home: string, config: Config): Promise<CurrentEpoch> {
  const current = await readCurrentEpoch(home, config);
  if (current !== undefined) return current;
  throw new Problem('HOME', 'this cosigner is in no epoch yet; run this on another one');
}

export interface NextKeyRequest extends ConfiguredHome {
  readonly chainId: string;
  readonly keyFile: string | undefined;
  readonly neverSigned: boolean;
  readonly out: string;
}

/**
 * Splits a key from a file as the next key of a chain. `writeSplit` writes the shares.
 *
 * @throws Problem `USAGE`, `HOME`, `WOULD_OVERWRITE`, `key`
 */
export async function dealNextKey(
  context: Pick<HomeContext, 'randomBytes'>,
  request: NextKeyRequest,
): Promise<{ target: SplitTarget; dealt: DealtShares }> {
  const { home, config, chainId, keyFile } = request;
  const current = await epochForKey(home, config);
  await assertMayBeNext(request, config, current.directory);
  const target = { current, out: await freshOut(request) };
  const dealt = await dealToMembers(context, { target, keyFile });
  if ((await addressIn(current.directory, chainId)) === dealt.address)
    throw usageError(`--key is the key that ${chainId} has already.`);
  return { target, dealt: { ...dealt, keyId: nextKeyId(chainId) } };
}

/** @param folder - the shares of the current epoch. @throws Problem `USAGE`, `key` */
async function assertMayBeNext(
  { chainId, neverSigned }: { readonly chainId: string; readonly neverSigned: boolean },
  { chains }: Config,
  folder: string,
): Promise<void> {
  const known = chains.map((each) => each.chainId);
  if (!known.includes(chainId) || (await addressIn(folder, chainId)) === undefined)
    throw usageError(
      `${chainId} has no key that a next one could replace. The chains of this home: ${known.join(', ')}`,
    );
  const next = await readNextKey(folder, chainId);
  if (next !== undefined)
    throw usageError(
      `${chainId} has the next key ${addressOf(next)} already. Remove one of its two keys first: quorumsign keys remove`,
    );
  // The chain's mark knows nothing of what another signer has signed with this key.
  if (!neverSigned)
    throw usageError(
      `A next key must never have signed on ${chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
}

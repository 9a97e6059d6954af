/**
 * Files of a home that are mounted read-only from elsewhere (`start --from`), as Kubernetes mounts
 * secrets. The mounted folder looks like a home, but it has no store.
 *
 * `quorumsign.yaml` and `tls/` are copied into the home whenever they change. The shares and the
 * store are made once, for an empty home. Later the cosigner writes newer ones itself.
 */

import { rm } from 'node:fs/promises';
import { basename, dirname, extname, join, relative } from 'node:path';
import { assertKnownVersion, isProblem, Problem, versionKey } from '@quorumsign/base';
import { newcomerRecords } from '@quorumsign/core';
import { chainOfKeyId, nextKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';
import { jsonIn } from '../files/json.js';
import { isThere, makePrivateFolder, readKeyFile, removePrivate, replacePrivateFile } from '../files/private-file.js';
import { noKeyFile } from '../files/problems.js';
import { homePaths } from '../home-paths.js';
import { addressIn, listDiskShares } from '../keystore/disk-shares.js';
import { isKeyRemoved } from '../keystore/key-records.js';
import { findSealedSeed, keepSealedSeed, seedFileName } from '../keystore/seed-files.js';
import { chainFileName, chainIdOf, listShares } from '../keystore/share-files.js';
import { type EpochName, SHARE_FILES, shareSetFolder } from '../keystore/share-sets.js';
import { assertFirstEpoch, firstRecords } from '../state/first-store.js';
import { createHomeStore } from '../state/offline-store.js';
import { hasStore } from '../store/node-store.js';
import {
  FIRST_START_FILE,
  filesIn,
  findMountedShares,
  type MountedShares,
  readMounted,
  readMountedKey,
} from './files.js';

const firstStart = z.object({ until: z.iso.datetime() });

/**
 * A copied share that does not open would stand in the way of the corrected one.
 *
 * @param chainId - only the shares of this chain are taken out again
 */
export type UndoIfLocked = (error: unknown, chainId?: string) => Promise<void>;

export interface MountedHome {
  /** The mounted folder. */
  readonly from: string;
  readonly home: string;
  readonly config: Config;
}

/**
 * Copies `quorumsign.yaml` and `tls/` into the home.
 *
 * @returns whether any of them was new
 * @throws Problem `key` if one is missing, or if others can read a secret
 */
export async function copyMountedFiles(from: string, home: string): Promise<boolean> {
  const { config, tls } = homePaths(from);
  const files = [config, ...(await filesIn(tls))];
  let isNew = false;
  for (const file of files) if (await copy(file, from, home, file !== config)) isNew = true;
  return isNew;
}

/**
 * Makes the shares and the store of a home that has no store yet. A cosigner whose volume was
 * emptied gets a new store here too. Its peers remember the old one, and refuse it.
 *
 * If all volumes are emptied at once, nobody remembers. So this works only for some days after the
 * mounted files were made. Later an operator has to say so (`store init`, `recover`).
 *
 * @returns a function that undoes it, for a start that fails; undefined: the home had a store
 * @throws Problem `HOME` if there is nothing mounted to begin with, or it is too old,
 *   `CHAIN_FLOOR_MISSING`, `REFUSED`; Problem `key`, `store`
 */
export async function beginMountedHome(
  { from, home, config }: MountedHome,
  now: Date,
): Promise<(() => Promise<void>) | undefined> {
  const { store, shares } = homePaths(home);
  if (await hasStore(store)) return undefined;
  await makePrivateFolder(shares);
  await assertFirstEpoch(home);
  const mounted = homePaths(from);
  const isNewcomer = await isThere(mounted.admission);
  if (!isNewcomer) await assertFirstStart(from, config, now);
  const records = isNewcomer ? newcomerRecords() : firstRecords(config, now);
  const isCopied = await copyFirstShares(from, home);
  if (isNewcomer) await copy(mounted.admission, from, home, false);
  const removeStore = await createHomeStore(home, config, records);
  return async () => {
    await removeStore();
    if (isCopied) await rm(shares, { recursive: true });
  };
}

/**
 * Copies the mounted shares into a home that has none, or only some of these because the copying
 * was interrupted.
 *
 * @returns whether it had none
 */
export async function copyFirstShares(from: string, home: string): Promise<boolean> {
  const { shares } = homePaths(home);
  const mounted = await findMountedShares(from);
  const present = (await filesIn(shares)).map((file) => basename(file));
  if (present.some((name) => !mounted.has(name))) return false; // An operator has put others there.
  await makePrivateFolder(shares);
  for (const [name, file] of mounted)
    if (!present.includes(name)) await replacePrivateFile(join(shares, name), await readMounted(file));
  return present.length === 0;
}

/** @throws Problem `HOME` */
async function assertFirstStart(from: string, { cosigner }: Config, now: Date): Promise<void> {
  if (!(await hasMountedShares(from)))
    throw new Problem(
      'HOME',
      `${cosigner} has no store, and ${from} has no share to begin with. If ${cosigner} never ran, give it its shares ` +
        `(Kubernetes: the Secret ${cosigner}-shares). If it did, its volume is lost, and it needs a new home; on another cosigner: ` +
        `quorumsign members change --renew ${cosigner} --out FILE. If too few others are left for that: quorumsign recover`,
    );
  const file = join(from, FIRST_START_FILE);
  let why = `what is in ${from} is not for a first start`;
  if (await isThere(file)) {
    const found = jsonIn(String(await readMounted(file, false)));
    assertKnownVersion('firstStart', versionKey(found), file);
    const until = firstStart.safeParse(found).data?.until;
    if (until !== undefined && now < new Date(until)) return;
    why = until === undefined ? `${file} is damaged` : `what is in ${from} was for a first start until ${until}`;
  }
  throw new Problem(
    'HOME',
    `${cosigner} has no store, and ${why}: ` +
      `the cluster may have signed since. If it did, this volume is lost; on another cosigner: quorumsign members change --renew ${cosigner} --out FILE. ` +
      `If no cosigner of the cluster ever signed: start --paused, and there quorumsign store init`,
  );
}

/**
 * Copies the mounted shares of chains that the home has no share of yet. Shares of another epoch
 * are left where they are.
 *
 * @param epoch - the current one
 * @returns what to call with the error if the shares are not taken over
 */
export async function copyAddedShares(
  { from, home, config }: MountedHome,
  epoch: EpochName,
  bad?: BadChains,
): Promise<UndoIfLocked> {
  const copied: { readonly chainId: string; readonly files: readonly string[] }[] = [];
  const mounted = await findMountedShares(from);
  const folder = shareSetFolder(homePaths(home).shares, epoch);
  const present = (await listShares(folder)).map(({ chainId }) => chainId);
  for (const { chainId } of config.chains)
    for (const keyId of [chainId, nextKeyId(chainId)]) {
      if (present.includes(keyId)) continue;
      await forChain(bad, chainId, async () => {
        const key = await readMountedKey(mounted, keyId);
        if (key?.epoch !== epoch.number) return;
        // A next key may still be mounted when it has become the chain's key.
        if (keyId !== chainId && key.address === (await addressIn(folder, chainId))) return;
        if (await isKeyRemoved(homePaths(home).shares, chainId, key.address)) return;
        const seedFile = mounted.get(seedFileName(key.address));
        if (seedFile !== undefined)
          await keepSealedSeed(homePaths(home).shares, key.address, [
            (await findSealedSeed(dirname(seedFile), key.address)).sealed,
          ]);
        copied.push({ chainId, files: await copyShare(mounted, folder, keyId) });
      });
    }
  return async (error, only) => {
    if (!isProblem(error, 'KEY_FILE_LOCKED')) return;
    await removePrivate(copied.flatMap(({ chainId, files }) => (only === undefined || only === chainId ? files : [])));
  };
}

/**
 * Whether shares are still mounted. t of them are the key, and emptied homes could begin anew with
 * them.
 */
export async function hasMountedShares(from: string): Promise<boolean> {
  return [...(await findMountedShares(from)).keys()].some(isShare);
}

/** The mounted shares whose keys the home does not have. They may be the last of those keys. */
export async function sharesOnlyMounted(from: string, home: string): Promise<string[]> {
  const mounted = await findMountedShares(from);
  const known = (await listDiskShares(homePaths(home).shares)).map(({ address }) => address);
  const only: string[] = [];
  for (const file of [...mounted.keys()].filter(isShare)) {
    const chainId = chainIdOf(basename(file, extname(file)));
    const address =
      chainId === undefined ? undefined : (await readMountedKey(mounted, chainId).catch(noKeyFile))?.address;
    if (chainId !== undefined && (await isKeyRemoved(homePaths(home).shares, chainOfKeyId(chainId), address))) continue;
    if (address === undefined || !known.includes(address)) only.push(chainId ?? basename(file));
  }
  return only;
}

function isShare(file: string): boolean {
  return file.endsWith('.share') || file.endsWith('.age');
}

/** @returns the files that are new in `to` */
async function copyShare(from: MountedShares, to: string, chainId: string): Promise<string[]> {
  const added: string[] = [];
  // The public part comes first, so that a crash leaves no share without it.
  for (const end of SHARE_FILES.toReversed()) {
    const name = `${chainFileName(chainId)}.${end}`;
    const file = from.get(name);
    if (file === undefined) continue;
    if (!(await isThere(join(to, name)))) added.push(join(to, name));
    await replacePrivateFile(join(to, name), await readMounted(file));
  }
  return added;
}

/** @returns whether the home had another file there, or none */
async function copy(file: string, from: string, home: string, isSecret: boolean): Promise<boolean> {
  const content = await readMounted(file, isSecret);
  const target = join(home, relative(from, file));
  if ((await isThere(target)) && content.equals(await readKeyFile(target, isSecret))) return false;
  await replacePrivateFile(target, content);
  return true;
}

/**
 * New key shares and new homes arrive in two steps, so that two dealings of one key never mix.
 *
 * A delivery first lies beside the home, where no cosigner reads it, and another may replace it. The
 * caller has it accepted only when every member has its own. From then on it cannot be replaced, and
 * an interrupted acceptance can be repeated. Nothing here writes over a store or a key share.
 */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { refusedUnchanged } from '@quorumsign/base';
import { firstStoreRecords, heightBudgetRecord, neverSignedBudget, newcomerRecords } from '@quorumsign/core';
import type { GroupPublic } from '@quorumsign/frost';
import {
  assertPlaceForStore,
  createHomeStore,
  type HomeContext,
  homePaths,
  loadConfig,
  readCurrentEpoch,
  writeNodeIdentity,
} from '@quorumsign/home';
import {
  chainFileName,
  hasHomeKey,
  keepSealedSeed,
  listDiskShares,
  placeHomeKey,
  readPreparedHomeKey,
  removePrivate,
  replacePrivateFile,
  shareSetFolder,
  syncFolder,
  writePrivateFile,
} from '@quorumsign/home/keystore';
import { hasStore } from '@quorumsign/home/store';
import { type Delivery, deliverySchema } from './messages.js';

/** `keys init` writes it into an empty home. It becomes `shares/home.key`, and never leaves the machine. */
export const PREPARED_KEY_FILE = 'home-key.json';
const DELIVERED = 'delivered.json';
const ACCEPTED = 'accepted.json';
const NODE_IDENTITY_BYTES = 32;

export function dealingOf({ commitments }: GroupPublic): string {
  return createHash('sha256').update(Buffer.concat(commitments)).digest('hex');
}

export async function readDelivery(home: string): Promise<(Delivery & { readonly isAccepted: boolean }) | undefined> {
  const name = [ACCEPTED, DELIVERED].find((each) => existsSync(join(home, each)));
  if (name === undefined) return undefined;
  const delivery = deliverySchema.parse(JSON.parse(await readFile(join(home, name), 'utf8')));
  return { ...delivery, isAccepted: name === ACCEPTED };
}

export async function hasShareFiles(home: string): Promise<boolean> {
  const { shares } = homePaths(home);
  return existsSync(shares) && (await readdir(shares)).length > 0;
}

/** @throws Problem `REFUSED`; KeystoreError */
export async function storeDelivery(home: string, delivery: Delivery): Promise<void> {
  if (existsSync(join(home, ACCEPTED))) throw refusedUnchanged('An earlier delivery is only half in place');
  await assertFits(home, delivery);
  await replacePrivateFile(join(home, DELIVERED), JSON.stringify(delivery));
}

/** @throws Problem `REFUSED`, `CONFIG`; KeystoreError, StoreError */
export async function acceptDelivery(context: HomeContext, home: string): Promise<void> {
  const delivery = await readDelivery(home);
  if (delivery === undefined) throw refusedUnchanged('Nothing was delivered to this machine');
  if (!delivery.isAccepted) {
    await assertFits(home, delivery);
    await rename(join(home, DELIVERED), join(home, ACCEPTED));
    await syncFolder(home);
  }
  const directory = shareSetFolder(homePaths(home).shares, delivery.epoch);
  for (const { keyId, publicPart, share, isEncrypted, address, sealedSeed = '' } of delivery.keys) {
    await keepSealedSeed(homePaths(home).shares, address, [Buffer.from(sealedSeed, 'base64')]);
    const stem = join(directory, chainFileName(keyId));
    await writeIfMissing(`${stem}.json`, Buffer.from(publicPart, 'base64'));
    await writeIfMissing(`${stem}.${isEncrypted ? 'age' : 'share'}`, Buffer.from(share, 'base64'));
  }
  if (delivery.home !== undefined) await makeHome(context, home, delivery.home);
  await removePrivate([join(home, PREPARED_KEY_FILE), join(home, ACCEPTED)]);
}

async function assertFits(home: string, delivery: Delivery): Promise<void> {
  const { store, shares } = homePaths(home);
  if (delivery.home !== undefined) {
    if ((await hasStore(store)) || (await hasShareFiles(home)))
      throw refusedUnchanged(`${home} has a store or key shares already`);
    // A delivery that was accepted cannot be taken back.
    await assertPlaceForStore(home);
    return;
  }
  const current = await readCurrentEpoch(home, await loadConfig(home));
  if (current?.epoch.number !== delivery.epoch.number || current.epoch.name !== delivery.epoch.name)
    throw refusedUnchanged('The key shares are of another epoch than this home');
  const present = (await listDiskShares(shares)).map(({ chainId }) => chainId);
  for (const { keyId } of delivery.keys)
    if (present.includes(keyId) || existsSync(join(current.directory, `${chainFileName(keyId)}.json`)))
      throw refusedUnchanged(`${shares} has files of ${keyId} already`);
}

/** The store comes last, so no cosigner starts in half a home. */
async function makeHome(
  context: HomeContext,
  home: string,
  { files, admission }: NonNullable<Delivery['home']>,
): Promise<void> {
  const paths = homePaths(home);
  if (await hasStore(paths.store)) return;
  await mkdir(paths.shares, { recursive: true, mode: 0o700 });
  const prepared = join(home, PREPARED_KEY_FILE);
  if (existsSync(prepared) && !(await hasHomeKey(paths.shares)))
    await placeHomeKey(paths.shares, await readPreparedHomeKey(prepared));
  if (files !== undefined) {
    await replacePrivateFile(join(paths.tls, 'ca.pem'), files.ca);
    await replacePrivateFile(join(paths.tls, 'cert.pem'), files.certificatePem);
    await replacePrivateFile(join(paths.tls, 'key.pem'), files.keyPem);
    await replacePrivateFile(paths.config, files.config);
  }
  if (!existsSync(paths.nodeIdentity))
    await writeNodeIdentity(paths.nodeIdentity, context.randomBytes(NODE_IDENTITY_BYTES));
  const config = await loadConfig(home);
  if (admission !== undefined) {
    await replacePrivateFile(paths.admission, admission);
    await createHomeStore(home, config, newcomerRecords());
    return;
  }
  // Whatever the settings say, a key that exists already begins in standby.
  const present = (await listDiskShares(paths.shares)).map(({ chainId }) => chainId);
  const chains = config.chains.map(({ chainId, key }) => ({
    chainId,
    floor: undefined,
    standBy: key !== 'generate' || present.includes(chainId),
  }));
  const budget = neverSignedBudget(context.now().getTime());
  await createHomeStore(home, config, [
    ...firstStoreRecords(chains),
    ...chains.flatMap(({ chainId, standBy }) => (standBy ? [] : [heightBudgetRecord(chainId, budget)])),
  ]);
}

async function writeIfMissing(file: string, content: Uint8Array): Promise<void> {
  if (!existsSync(file)) await writePrivateFile(file, content);
}

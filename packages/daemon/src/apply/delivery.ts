/**
 * New key shares and new homes arrive in two steps, so that two dealings of one key never mix.
 *
 * A delivery first lies beside the home, where no cosigner reads it, and another may replace it. The
 * caller has it accepted only when every member has its own. From then on it cannot be replaced, and
 * an interrupted acceptance can be repeated. Nothing here writes over a store or a key share.
 */

import { existsSync } from 'node:fs';
import { readdir, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { refusedUnchanged } from '@quorumsign/base';
import {
  assertPlaceForStore,
  type HomeContext,
  homePaths,
  loadConfig,
  makeHome,
  placeShares,
  readCurrentEpoch,
} from '@quorumsign/home';
import {
  chainFileName,
  hasHomeKey,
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

/** @throws Problem `REFUSED`, `key` */
export async function storeDelivery(home: string, delivery: Delivery): Promise<void> {
  if (existsSync(join(home, ACCEPTED))) throw refusedUnchanged('An earlier delivery is only half in place');
  await assertFits(home, delivery);
  await replacePrivateFile(join(home, DELIVERED), JSON.stringify(delivery));
}

/** @throws Problem `REFUSED`, `CONFIG`, `key`, `store` */
export async function acceptDelivery(context: HomeContext, home: string): Promise<void> {
  const delivery = await readDelivery(home);
  if (delivery === undefined) throw refusedUnchanged('Nothing was delivered to this machine');
  if (!delivery.isAccepted) {
    await assertFits(home, delivery);
    await rename(join(home, DELIVERED), join(home, ACCEPTED));
    await syncFolder(home);
  }
  const { shares, store } = homePaths(home);
  const prepared = join(home, PREPARED_KEY_FILE);
  await placeShares({ shares, directory: shareSetFolder(shares, delivery.epoch) }, delivery.keys, writeIfMissing);
  if (delivery.home !== undefined && !(await hasStore(store))) {
    if (existsSync(prepared) && !(await hasHomeKey(shares)))
      await placeHomeKey(shares, await readPreparedHomeKey(prepared));
    await makeHome(context, home, delivery.home);
  }
  await removePrivate([prepared, join(home, ACCEPTED)]);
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

async function writeIfMissing(file: string, content: Uint8Array): Promise<void> {
  if (!existsSync(file)) await writePrivateFile(file, content);
}

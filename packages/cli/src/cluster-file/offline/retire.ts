/**
 * Puts the keys of `cluster replace-secrets` in the place of the old ones. Each function can be repeated after a kill.
 * Old keys and backups are only set aside: without the old passphrase, nobody knows which keys they have.
 */

import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type HomeContext, writeFreshFolder } from '@quorumsign/home';
import { replacePrivateFile, syncFolder } from '@quorumsign/home/keystore';
import type { Wanted } from '../file/schema.js';
import { sharesCa } from '../plan/refusals.js';
import { isOnlyCa } from '../plan/replacement.js';
import { findOfflineKeys } from './find.js';

/** It is named after the new CA, so that every run of one replacement has the same. */
export function retiredIn(directory: string, { offlineCa = '' }: Wanted): string {
  return join(directory, `retired-${new X509Certificate(offlineCa).serialNumber.slice(0, 8).toLowerCase()}`);
}

/** @param files - in `directory` */
export async function retire(files: readonly string[], directory: string, fresh: Wanted): Promise<void> {
  if (files.length === 0) return;
  const retired = retiredIn(directory, fresh);
  await mkdir(retired, { recursive: true, mode: 0o700 });
  for (const file of files) await rename(file, join(retired, basename(file)));
  for (const folder of [retired, directory]) await syncFolder(folder);
}

export function areInUse({ pin, offlineCa = '', backupKeys }: Wanted, offline: string): boolean {
  return isOnlyCa(pin.ca, offlineCa) && backupKeys.every(({ file }) => existsSync(join(offline, basename(file))));
}

/** @param fresh - has the new keys in a directory of their own. @throws Problem `FILE`, `key` */
export async function useNewKeys(context: HomeContext, fresh: Wanted, offline: string): Promise<void> {
  const { pin, offlineCa: ca = '' } = fresh;
  const old = await findOfflineKeys(offline);
  const copy = async (file: string, to: string): Promise<void> =>
    await replacePrivateFile(join(to, basename(file)), await readFile(file));
  for (const { file } of fresh.backupKeys) await copy(file, offline);
  if (!sharesCa(old.offlineCa ?? '', ca)) {
    // Whichever CA a kill leaves in `offline`, the pin has it.
    if (pin.ca && !sharesCa(pin.ca, ca)) await replacePrivateFile(pin.file, `${pin.ca.trim()}\n${ca}`);
    await retire([join(offline, 'ca')].filter(existsSync), offline, fresh);
    await writeFreshFolder(join(offline, 'ca'), context, async (building) => {
      for (const name of ['ca.pem', 'ca-key.pem']) await copy(join(fresh.offline, 'ca', name), building);
    });
  }
  const isOld = (file: string): boolean => fresh.backupKeys.every((key) => basename(key.file) !== basename(file));
  await retire(old.backupKeys.map(({ file }) => file).filter(isOld), offline, fresh);
  await replacePrivateFile(pin.file, ca);
}

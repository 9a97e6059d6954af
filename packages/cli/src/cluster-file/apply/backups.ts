/** Fetches a backup. It gets its name only when it has passed the checks, so a bad one never counts. */

import { rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { refused } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { checksumOfBackup, isOfEpoch, openBackup, parseBackupName } from '@quorumsign/home';
import { type HomeKey, replacePrivateFile, syncFolder, unsealFile } from '@quorumsign/home/keystore';
import { z } from 'zod';
import { NO_PASSPHRASE } from '../offline/find.js';
import { makeIgnoredDirectory } from './offline.js';
import type { Session } from './session.js';

const answerSchema = z.object({ name: z.string().max(255), text: z.string() });

/** A home can change while its backup is fetched. */
export const BACKUPS_MAX = 3;

/** Looks again afterwards, because a cosigner may hear of a command later than the others. @throws as `fetchBackup` */
export async function fetchNewBackups(session: Session): Promise<void> {
  session.reads = { ...session.reads, backups: true };
  for (let round = 0; round <= BACKUPS_MAX; round++) {
    await session.look();
    const { seen, away, unreadable } = session.observed;
    const outdated = seen.filter(
      ({ name, backup }) =>
        backup && !session.wanted.fetched.some(({ cosigner, content }) => cosigner === name && content === backup),
    );
    const missing = [...outdated, ...away, ...unreadable].map(({ name }) => name);
    if (missing.length === 0) return;
    if (outdated.length === 0 || round === BACKUPS_MAX)
      throw refused(`There may be no current backup of ${missing.join(', ')}`);
    await session.keyring.openIfAtHand(session.wanted);
    const begun = outdated.map(({ name }) => fetchBackup(session, name));
    // One machine's failure must not cut off the backups of the others.
    await Promise.allSettled(begun);
    await Promise.all(begun);
  }
}

/** @throws Problem `REFUSED`, `backup`, `key`, `machine` */
export async function fetchBackup(session: Session, cosigner: string): Promise<void> {
  const { backups } = session.wanted;
  const { name, text } = await session.host(cosigner).part(answerSchema, { do: 'backup' });
  const bytes = Buffer.from(text);
  const said = parseBackupName(name);
  if (name !== basename(name) || said?.cosigner !== cosigner || said.checksum !== checksumOfBackup(bytes))
    throw refused(`The backup of ${cosigner} is not what its name says, and was not kept`);
  const sealed = await unsealFile(name, bytes, NO_PASSPHRASE);
  if (sealed.kind !== 'missing' || sealed.needs !== 'key')
    throw refused(`The backup of ${cosigner} is not encrypted to a backup key, and was not kept`);
  const recipients = session.seen(cosigner)?.settings?.keys?.backup ?? [];
  const keys = await session.keyring.backupKeys(session.wanted);
  const key = keys.find(({ recipient }) => recipients.includes(recipient));
  const unchecked = join(backups, `${cosigner}.unchecked`);
  await makeIgnoredDirectory(backups);
  await replacePrivateFile(unchecked, bytes);
  try {
    if (key !== undefined) await assertComplete(session, cosigner, unchecked, key);
    await rename(unchecked, join(backups, name));
    await syncFolder(backups);
  } finally {
    await rm(unchecked, { force: true });
  }
  const unopened = 'whole, but NOT OPENED without its backup key. quorumsign recover --rehearse tries it';
  session.context.tell(`  ${name}: ${key === undefined ? unopened : 'every key share fits its public key'}`);
}

async function assertComplete(session: Session, cosigner: string, file: string, { identity }: HomeKey): Promise<void> {
  const { config, epoch, shares, missing } = await openBackup(file, { identity, ...NO_PASSPHRASE }, await loadFrost());
  const good = shares.filter((share) => share.verdict === 'good' && isOfEpoch(share, epoch));
  const seen = session.seen(cosigner);
  const isOwn = config.cluster === session.wanted.cluster && config.cosigner === cosigner;
  const hasAll = seen?.keys.every((key) => good.some(({ address }) => address === key.address));
  if (!isOwn || !hasAll || missing.length > 0 || epoch.number < (seen?.epoch?.number ?? 0))
    throw refused(
      `The backup of ${cosigner} lacks a key share or a certificate, and was not kept. See quorumsign doctor`,
    );
}

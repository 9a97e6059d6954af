/**
 * Brings a backup to an empty machine. The backup key stays on the operator's computer, because it
 * opens older backups, and perhaps those of other cosigners. Each key share travels encrypted to the
 * key that the new machine has made.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { refused } from '@quorumsign/base';
import {
  assertRestorable,
  assertSameCosigner,
  IN_HOME,
  isBackupPath,
  MANIFEST_FILE,
  namedFiles,
  type OpenedBackup,
  packArchive,
  parseConfig,
  restoreBackup,
  unpackArchive,
} from '@quorumsign/home';
import {
  HOME_KEY_FILE,
  type HomeKey,
  lockShare,
  openHomeKey,
  readPreparedHomeKey,
  removePrivate,
  replacePrivateFile,
  unlockShare,
} from '@quorumsign/home/keystore';
import { loadTlsIdentity } from '@quorumsign/net/pki';
import { PREPARED_KEY_FILE } from './delivery.js';

const HOME_KEY = `${IN_HOME.shares}/${HOME_KEY_FILE}`;
const CERTIFICATE = `${IN_HOME.tls}/cert.pem`;
const TLS_KEY = `${IN_HOME.tls}/key.pem`;

interface NewHome {
  /** Public. */
  readonly homeKey: string;
  /** The text of quorumsign.yaml. */
  readonly settings: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

/**
 * On the operator's computer.
 *
 * @param key - a backup key, or the passphrase of the home that the backup is of
 * @returns a tar archive, in base64
 * @throws Problem `key`, `CONFIG`
 */
export async function archiveFor(to: NewHome, backup: OpenedBackup, key: HomeKey | string): Promise<string> {
  const oldKey = backup.files.get(HOME_KEY);
  const keys =
    typeof key === 'string'
      ? { passphrase: key, homeKey: oldKey && (await openHomeKey(HOME_KEY, oldKey, key)) }
      : { homeKey: key };
  const config = parseConfig(to.settings, IN_HOME.config);
  const { inside } = namedFiles(backup.home, config);
  const files = new Map([...backup.files].filter(([path]) => path !== HOME_KEY && isBackupPath(path, inside)));
  for (const share of backup.shares) {
    const path = `${IN_HOME.shares}/${share.path}`;
    const content = files.get(path) ?? new Uint8Array();
    files.delete(path);
    // Nobody uses a key that is in no epoch yet.
    if (share.verdict !== 'good' || share.epoch === undefined) {
      files.delete(path.replace(/\w+$/, 'json'));
      continue;
    }
    const text = share.encrypted ? await unlockShare(path, content, keys) : Uint8Array.from(content);
    const locked = await lockShare(new TextDecoder().decode(text), {
      recipient: to.homeKey,
      backup: config.keys.backup,
    });
    text.fill(0);
    if (locked === undefined) throw new Error('impossible: a share with a recipient is encrypted');
    files.set(path.replace(/\w+$/, 'age'), locked);
  }
  files.set(IN_HOME.config, Buffer.from(to.settings));
  files.set(CERTIFICATE, Buffer.from(to.certificatePem));
  files.set(TLS_KEY, Buffer.from(to.keyPem));
  const archive = await packArchive({ ...backup, config, files }, backup.home, new Date(backup.madeAt));
  return Buffer.from(archive).toString('base64');
}

/** On the machine. The home gets no store. @throws Problem `REFUSED`, `FILE`, `backup`, `key` */
export async function restoreHome(
  home: string,
  request: { readonly homeKey: string; readonly archive: string },
  now: Date,
): Promise<void> {
  await assertRestorable(home);
  const archive = await unpackArchive('the backup', Buffer.from(request.archive, 'base64'));
  await assertSameCosigner(home, archive);
  const { recipient, locked } = await readPreparedHomeKey(join(home, PREPARED_KEY_FILE));
  if (recipient !== request.homeKey) throw refused('These key shares are for another key than that of this home');
  // A restore keeps the files that it finds. A killed one may have left a certificate without its key.
  // One that works stays, because that of a pod may be newer than the backup.
  const { cluster, cosigner } = archive.config;
  const unusable = await loadTlsIdentity(join(home, IN_HOME.tls), { cluster, cosigner, now }).then(
    () => [],
    () => [CERTIFICATE, TLS_KEY],
  );
  await removePrivate(
    [PREPARED_KEY_FILE, ...unusable, MANIFEST_FILE].map((path) => join(home, path)).filter(existsSync),
  );
  // These settings are from the operator's file or from Helm, so they keep their keys.passphraseCommand.
  await replacePrivateFile(join(home, IN_HOME.config), archive.files.get(IN_HOME.config) ?? '');
  await restoreBackup(home, { ...archive, files: new Map([...archive.files, [HOME_KEY, locked]]) });
}

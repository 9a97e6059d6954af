/**
 * Makes a home from a backup. The home has no store, so it signs nothing until a recovery has given
 * it one.
 *
 * No file but `backup.json` is ever replaced. `shares/` comes last and at once, so a restore that was
 * killed can be run again.
 *
 * Anybody who knows the public backup key can make a backup. So `keys.passphraseCommand` is left out.
 */

import { lstat, readFile, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { asUtf8, refusedUnchanged } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/permissions.js';
import { loadUsableConfig } from '../config/load-config.js';
import { receiverEntries } from '../config/notify-entry.js';
import { withoutPassphraseCommand } from '../config/without-command.js';
import { GIT_IGNORE, keepOutOfGit } from '../files/git-ignore.js';
import { renderJson } from '../files/json.js';
import {
  makePrivateFolder,
  removePrivate,
  replacePrivateFile,
  syncFolder,
  writePrivateFile,
} from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { fileProblem, namesIn } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import type { HomeKey } from '../keystore/home-key.js';
import { replaceHomeKey } from '../keystore/rotate-passphrase.js';
import { assertNotRetired } from '../retired.js';
import type { Archive } from './archive.js';
import { IN_HOME, isStoreName, MANIFEST_FILE, pathIn, shareCopyOf } from './contents.js';
import { manifestPart } from './known-records.js';

/** A new passphrase for encrypted shares, in place of a lost one. */
export interface Relock {
  readonly backupKey: HomeKey;
  readonly passphrase: string;
  readonly workFactor: number | undefined;
}

/**
 * A home may have a configuration and certificates, as a paused pod has. It must have nothing that
 * says what was signed, and no shares: those may be newer than the backup, and the last ones.
 *
 * @throws Problem `REFUSED`, `RETIRED`, `USAGE`, `FILE`
 */
export async function assertRestorable(home: string): Promise<void> {
  const names = await namesIn(home);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  const store = names.find(isStoreName);
  const found = store ?? ((await namesIn(homePaths(home).shares)).length > 0 ? IN_HOME.shares : undefined);
  if (found === undefined) return;
  throw refusedUnchanged(
    `${home} has ${found}/ already. Keep that home as it is, and restore into a new directory with --home DIR`,
  );
}

/**
 * @returns the files that the home had with another content, or as a link. They are kept
 * @throws Problem `REFUSED`, `RETIRED`, `USAGE`, `FILE`, `CONFIG`, `key`
 */
export async function restoreBackup(home: string, backup: Archive, relock?: Relock): Promise<string[]> {
  await assertRestorable(home);
  await assertSameCosigner(home, backup);
  const others = [...backup.files].filter(([path]) => !path.startsWith(`${IN_HOME.shares}/`));
  const tokens = receiverEntries(backup.config.notify).map(({ file }) => pathIn(backup.home, file));
  const kept: string[] = [];
  for (const path of [IN_HOME.shares, MANIFEST_FILE, GIT_IGNORE]) await assertNoLink(home, path);
  for (const [path] of others)
    await assertNoLink(home, path).catch((error: unknown) => {
      if (!tokens.includes(path)) throw error; // A token must not stand in the way of the key shares.
      kept.push(path);
    });
  await makePrivateFolder(home).catch((cause: unknown) => {
    throw badFile(home, `It cannot be made: ${fileProblem(cause)}`, cause);
  });
  // A store is no secret, but a checkout must never bring an old one back.
  await keepOutOfGit(home, [...[...backup.files.keys()].map((path) => path.replace(/\/.*/, '')), IN_HOME.store]);
  const { shares } = homePaths(home);
  const building = `${shares}.restoring.tmp`;
  try {
    await removePrivate([building]);
    for (const [path, content] of shareCopyOf(backup.files)) await writePrivateFile(join(building, path), content);
    if (relock !== undefined)
      await replaceHomeKey({ directory: building, backup: backup.config.keys.backup, ...relock });
    for (const [path, content] of others.filter(([each]) => !kept.includes(each))) {
      const there = await readFile(join(home, path)).catch(() => undefined);
      const restored = path === IN_HOME.config ? safeConfig(content) : content;
      if (there === undefined) await writePrivateFile(join(home, path), restored);
      else if (!there.equals(content) && !there.equals(restored)) kept.push(path);
    }
    if (backup.knownRecords?.length)
      await replacePrivateFile(join(home, MANIFEST_FILE), renderJson(manifestPart(backup.knownRecords)));
    await syncFolder(building);
    // This takes the place of an empty directory, and of no other.
    await rename(building, shares).catch((cause: unknown) => {
      throw badFile(shares, `It cannot be made: ${fileProblem(cause)}`, cause);
    });
  } finally {
    // It syncs the home too.
    await removePrivate([building]);
  }
  await syncFolder(dirname(resolve(home)));
  return kept;
}

function safeConfig(content: Uint8Array): Uint8Array {
  const text = String(asUtf8(Buffer.from(content)));
  const safe = withoutPassphraseCommand(text, `${IN_HOME.config} of the backup`);
  return safe === text ? content : Buffer.from(safe);
}

export async function assertSameCosigner(home: string, { config }: Archive): Promise<void> {
  if (!(await namesIn(home)).includes(IN_HOME.config)) return;
  const { cluster, cosigner } = (await loadUsableConfig(home)).config;
  if (cluster === config.cluster && cosigner === config.cosigner) return;
  throw refusedUnchanged(
    `${home} is the home of ${cosigner} in ${cluster}, and this is a backup of ${config.cosigner} in ${config.cluster}`,
  );
}

/** A link in the home would lead a file of the backup out of it. */
async function assertNoLink(home: string, path: string): Promise<void> {
  const parts = path.split('/');
  for (let depth = 1; depth <= parts.length; depth++) {
    const each = join(home, ...parts.slice(0, depth));
    if ((await lstat(each).catch(() => undefined))?.isSymbolicLink() === true)
      throw refusedUnchanged(`${each} is a symbolic link. Restore into a new directory with --home DIR`);
  }
}

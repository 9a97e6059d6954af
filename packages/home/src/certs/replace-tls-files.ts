/**
 * Replaces the certificate and key of a home.
 *
 * Both new files are first written completely and synced beside the old ones. The old ones stay as
 * `cert.pem.old` and `key.pem.old`. Then a rename replaces each file. So a reader finds the old
 * file or the new one, never half a file.
 *
 * Between the two renames, the certificate and the key do not fit together. A reload in that moment
 * is refused and changes nothing. A start fails with `KEY_MISMATCH`. If the command was interrupted
 * there, run it again to repair this.
 */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { link, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { errnoOf, isProblem, refused } from '@quorumsign/base';
import type { CertificateWithKey } from '@quorumsign/net/pki';
import { isThere, syncFolder, writePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { fileProblem } from '../files/text-file.js';
import { whileLocked } from '../store/node-lock.js';

export interface ReplacedTlsFiles {
  readonly certificate: string;
  readonly key: string;
  /** Where the old files are now; empty if there were none. */
  readonly backups: readonly string[];
}

/** @throws Problem `FILE`, `REFUSED`, `key` */
export async function replaceTlsFiles(folder: string, made: CertificateWithKey): Promise<ReplacedTlsFiles> {
  try {
    // Two runs at once could leave the key of one beside the certificate of the other.
    return await whileLocked(folder, () => replace(folder, made));
  } catch (error) {
    if (isProblem(error, 'STORE_LOCKED')) {
      const problem = `another command is replacing the certificate in ${folder}. This one has changed nothing`;
      throw refused(problem);
    }
    const cause = isProblem(error, 'store') && error.code !== 'STORE_PLATFORM' ? error.cause : error;
    if (errnoOf(cause) === undefined) throw error;
    throw badFile(folder, fileProblem(cause), cause);
  }
}

async function replace(folder: string, made: CertificateWithKey): Promise<ReplacedTlsFiles> {
  const certificate = join(folder, 'cert.pem');
  const key = join(folder, 'key.pem');
  await stage(key, made.keyPem);
  await stage(certificate, made.certificatePem);
  const old = [`${certificate}.old`, `${key}.old`] as const;
  // After a run that was interrupted between the renames, the old pair is the only way back.
  const isHalfReplaced = (await isPair(certificate, key)) === false && (await isPair(...old));
  const backups = isHalfReplaced ? old : [...(await keepOld(certificate)), ...(await keepOld(key))];
  await rename(stagedName(key), key);
  await rename(stagedName(certificate), certificate);
  await syncFolder(folder);
  return { certificate, key, backups };
}

/** @returns undefined if one of them is missing or broken */
async function isPair(certificate: string, key: string): Promise<boolean | undefined> {
  try {
    return new X509Certificate(await readFile(certificate)).checkPrivateKey(createPrivateKey(await readFile(key)));
  } catch {
    return undefined;
  }
}

function stagedName(file: string): string {
  return `${file}.new`;
}

async function stage(file: string, content: string): Promise<void> {
  const staged = stagedName(file);
  await rm(staged, { force: true }); // Left from an earlier run that was interrupted.
  await writePrivateFile(staged, content);
}

async function keepOld(file: string): Promise<string[]> {
  const old = `${file}.old`;
  if (!(await isThere(file))) return [];
  await rm(old, { force: true });
  await link(file, old);
  return [old];
}

/** Opens a backup in memory, and checks its shares. It needs no home, and writes nothing. */

import { Problem, readInput } from '@quorumsign/base';
import type { Frost } from '@quorumsign/frost';
import { unsealFile } from '../keystore/sealed-file.js';
import { type CheckedShare, type CopyKeys, checkCopiedShares } from '../keystore/share-copy.js';
import { fileProblem } from '../text-file.js';
import { type Archive, isArchive, unpackArchive } from './archive.js';
import { IN_HOME, isOfEpoch, shareCopyOf } from './contents.js';
import { checksumOfBackup, parseBackupName } from './directory.js';
import { BackupError } from './errors.js';
import { BACKUP_BYTES_MAX } from './snapshot.js';

export interface OpenedBackup extends Archive {
  /** For messages. */
  readonly source: string;
  readonly shares: readonly CheckedShare[];
  /** The certificates and keys that a cosigner needs, and that the backup lacks. */
  readonly missing: readonly string[];
}

const NEEDED = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => `${IN_HOME.tls}/${name}`).concat(IN_HOME.nodeIdentity);

/**
 * @param file - may be a pipe. It may be decrypted already, so that the backup key can stay on
 *   another machine
 * @returns a backup of which at least one current share is good
 * @throws BackupError; NewerFormatError; Problem `FILE`, `CONFIG`
 */
export async function openBackup(file: string, keys: CopyKeys, frost: Frost): Promise<OpenedBackup> {
  const source = file === '/dev/stdin' ? 'the backup on standard input' : file;
  const bytes = await readInput(file, BACKUP_BYTES_MAX).catch((cause: unknown) => {
    throw new Problem({ code: 'FILE', path: file, problem: `It cannot be read: ${fileProblem(cause)}` }, { cause });
  });
  if (bytes.length > BACKUP_BYTES_MAX) throw new BackupError({ code: 'NOT_A_BACKUP', source });
  const archive = await unpackArchive(source, await decrypt(file, source, bytes, keys));
  const shares = await checkShares(archive, keys, frost);
  const current = shares.filter((share) => isOfEpoch(share, archive.epoch));
  if (current.some(({ verdict }) => verdict === 'good'))
    return { ...archive, source, shares, missing: NEEDED.filter((path) => !archive.files.has(path)) };
  if (!current.some(({ verdict }) => verdict === 'locked'))
    throw new BackupError({ code: 'BACKUP_DAMAGED', source, problem: current[0]?.problem ?? 'it has no key share' });
  const inner = { source: `a key share in ${source}`, needs: 'passphrase' } as const;
  throw new BackupError(
    (await keys.passphrase()) === undefined
      ? { code: 'BACKUP_LOCKED', ...inner }
      : { code: 'BACKUP_WRONG_KEY', ...inner, isWhole: false },
  );
}

/** @throws NewerFormatError */
export async function checkShares(
  { files, config: { cosigner, cosigners } }: Pick<Archive, 'files' | 'config'>,
  keys: CopyKeys,
  frost: Frost,
): Promise<CheckedShare[]> {
  const firstIdentifier = cosigners.find(({ name }) => name === cosigner)?.id;
  return await checkCopiedShares(shareCopyOf(files), { cosigner, firstIdentifier }, keys, frost);
}

async function decrypt(file: string, source: string, bytes: Uint8Array, keys: CopyKeys): Promise<Uint8Array> {
  const found = await unsealFile(source, bytes, keys);
  // age has authenticated it. Its name may be wrong, or a terminal has changed the ends of its lines.
  if (found.kind === 'opened') return found.content;
  if (found.kind === 'not-age' && isArchive(bytes)) return bytes;
  const checksum = parseBackupName(file)?.checksum;
  const isWhole = checksum === checksumOfBackup(bytes);
  if (found.kind === 'missing') throw new BackupError({ code: 'BACKUP_LOCKED', source, needs: found.needs });
  if (checksum !== undefined && !isWhole)
    throw new BackupError({ code: 'BACKUP_DAMAGED', source, problem: 'it does not have the checksum in its name' });
  if (found.kind === 'wrong') throw new BackupError({ code: 'BACKUP_WRONG_KEY', source, needs: found.needs, isWhole });
  if (bytes.length === 0) throw new BackupError({ code: 'BACKUP_DAMAGED', source, problem: 'it is empty' });
  if (found.kind === 'not-age') throw new BackupError({ code: 'NOT_A_BACKUP', source });
  throw new BackupError({ code: 'BACKUP_DAMAGED', source, problem: 'it is cut off or changed' });
}

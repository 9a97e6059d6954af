/** Opens a backup in memory, and checks its shares. It needs no home, and writes nothing. */

import { Problem, readInput } from '@quorumsign/base';
import { type Frost, loadFrost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import { badFile } from '../files/problems.js';
import { fileProblem } from '../files/text-file.js';
import type { HomeKey } from '../keystore/home-key.js';
import { type OfflinePassphrase, readBackupKey } from '../keystore/offline-key.js';
import { unsealFile } from '../keystore/sealed-file.js';
import { type CheckedShare, type CopyKeys, checkCopiedShares } from '../keystore/share-copy.js';
import type { PassphraseCommand } from '../passphrase/command.js';
import { findPassphrase } from '../passphrase/find.js';
import { type Archive, damaged, isArchive, notABackup, unpackArchive } from './archive.js';
import { IN_HOME, isOfEpoch, shareCopyOf } from './contents.js';
import { checksumOfBackup, parseBackupName } from './directory.js';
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
 * @throws Problem `backup`, `NEWER_RELEASE`, `FILE`, `CONFIG`
 */
export async function openBackup(file: string, keys: CopyKeys, frost: Frost): Promise<OpenedBackup> {
  const source = file === '/dev/stdin' ? 'the backup on standard input' : file;
  const bytes = await readInput(file, BACKUP_BYTES_MAX).catch((cause: unknown) => {
    throw badFile(file, `It cannot be read: ${fileProblem(cause)}`, cause);
  });
  if (bytes.length > BACKUP_BYTES_MAX) throw notABackup(source);
  const archive = await unpackArchive(source, await decrypt(file, source, bytes, keys));
  const shares = await checkShares(archive, keys, frost);
  const current = shares.filter((share) => isOfEpoch(share, archive.epoch));
  if (current.some(({ verdict }) => verdict === 'good'))
    return { ...archive, source, shares, missing: NEEDED.filter((path) => !archive.files.has(path)) };
  if (!current.some(({ verdict }) => verdict === 'locked'))
    throw damaged(source, current[0]?.problem ?? 'it has no key share');
  const share = `a key share in ${source}`;
  throw (await keys.passphrase()) === undefined ? locked(share, 'passphrase') : wrongKey(share, 'passphrase', false);
}

/** @throws Problem `NEWER_RELEASE` */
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
  if (found.kind === 'missing') throw locked(source, found.needs);
  if (checksum !== undefined && !isWhole) throw damaged(source, 'it does not have the checksum in its name');
  if (found.kind === 'wrong') throw wrongKey(source, found.needs, isWhole);
  if (bytes.length === 0) throw damaged(source, 'it is empty');
  if (found.kind === 'not-age') throw notABackup(source);
  throw damaged(source, 'it is cut off or changed');
}

function locked(source: string, needs: 'key' | 'passphrase'): Problem {
  const text =
    needs === 'key'
      ? `${source} is encrypted to a backup key. Give its private part with --identity FILE`
      : `${source} needs its passphrase. Give it with --passphrase-file FILE, or run this at a terminal`;
  return new Problem('BACKUP_LOCKED', text);
}

/** @param isWhole - the checksum in its name fits, so the cause cannot be damage */
function wrongKey(source: string, needs: 'key' | 'passphrase', isWhole: boolean): Problem {
  const damage = isWhole ? 'The file itself is whole' : 'If it is that one, the beginning of the file is damaged';
  const text = `This ${needs} does not open ${source}. Use the one that its cosigner had when the backup was made`;
  return new Problem('BACKUP_WRONG_KEY', `${text}. ${damage}`);
}

export interface UnlockRequest {
  readonly file: string;
  /** The file with the private part of a backup key. */
  readonly identity: string | undefined;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  readonly passphraseFile: string | undefined;
  /** Asked if neither file is given. It must never give the command that is in the backup. */
  findCommand(): Promise<PassphraseCommand | undefined>;
}

export interface UnlockedBackup {
  readonly backup: OpenedBackup;
  readonly backupKey: HomeKey | undefined;
  readonly needsPassphrase: boolean;
}

/**
 * Opens and checks a backup with a backup key or a passphrase. The passphrase is looked for only if it is needed, and once.
 *
 * @throws Problem `backup`, `NEWER_RELEASE`, Problem, Problem `key`
 */
export async function unlockBackup(
  context: HomeContext,
  { file, identity, offlinePassphrase, passphraseFile, findCommand }: UnlockRequest,
): Promise<UnlockedBackup> {
  const backupKey = identity === undefined ? undefined : await readBackupKey(identity, offlinePassphrase);
  // A person who gives a backup key may have lost the passphrase, and is not asked for it.
  const asking = backupKey === undefined ? context : { ...context, promptSecret: undefined };
  let asked: Promise<string | undefined> | undefined;
  const find = async () => {
    const command = (identity ?? passphraseFile) === undefined ? await findCommand() : undefined;
    return await findPassphrase(asking, { passphraseFile, command, isNew: false });
  };
  const passphrase = () => {
    asked ??= find();
    return asked;
  };
  const backup = await openBackup(file, { identity: backupKey?.identity, passphrase }, await loadFrost());
  return { backup, backupKey, needsPassphrase: (await asked) !== undefined };
}

/**
 * The key of a home, to which its shares are encrypted.
 *
 * It is an age key (X25519) in `shares/home.key`, which is encrypted with the operator's
 * passphrase. So the slow scrypt runs once at a start, however many shares there are. A running
 * cosigner encrypts new shares without the passphrase.
 */

import { join } from 'node:path';
import { assertKnownVersion, isProblem, Problem, versionLine } from '@quorumsign/base';
import { Decrypter, Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { readKeyFile, replacePrivateFile, writePrivateFile } from '../files/private-file.js';
import { addBackupKeys } from './backup-keys.js';

export const HOME_KEY_FILE = 'home.key';
/** log2 of scrypt's cost: the default of age. It takes about a second. */
const SCRYPT_WORK_FACTOR = 18;

export interface HomeKey {
  /** Secret: `AGE-SECRET-KEY-1…`. */
  readonly identity: string;
  /** Public: `age1…`. */
  readonly recipient: string;
}

export interface HomeKeyOptions {
  /** The `shares` folder of a home. */
  readonly directory: string;
  readonly passphrase: string;
  /** log2 of scrypt's cost when writing; default {@link SCRYPT_WORK_FACTOR}. */
  readonly workFactor?: number | undefined;
}

/** Makes the key of a home that has none. @throws Problem `KEY_FILE_EXISTS` */
export async function createHomeKey(options: HomeKeyOptions): Promise<HomeKey> {
  const key = await generateHomeKey();
  await writePrivateFile(join(options.directory, HOME_KEY_FILE), await encryptWithPassphrase(key.identity, options));
  return key;
}

export async function generateHomeKey(): Promise<HomeKey> {
  const identity = await generateX25519Identity();
  return { identity, recipient: await identityToRecipient(identity) };
}

/**
 * @returns undefined if the home has no key: its shares are in the clear, or each has the
 *   passphrase
 */
export async function readHomeKey({ directory, passphrase }: HomeKeyOptions): Promise<HomeKey | undefined> {
  const file = join(directory, HOME_KEY_FILE);
  if (!(await hasHomeKey(directory))) return undefined;
  return await openHomeKey(file, await readKeyFile(file, true), passphrase);
}

/** @param file - for messages. @throws Problem `KEY_FILE_LOCKED`, `NEWER_RELEASE` */
export async function openHomeKey(file: string, content: Uint8Array, passphrase: string): Promise<HomeKey> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase);
  const identity = new TextDecoder().decode(await decrypt(file, content, decrypter));
  assertKnownVersion('homeKey', versionLine(identity), file);
  return { identity, recipient: await identityToRecipient(identity) };
}

/** @throws Problem `KEY_FILE_PERMISSIONS`, `KEY_FILE_UNUSABLE`, `NEWER_RELEASE` */
export async function hasHomeKey(directory: string): Promise<boolean> {
  const file = join(directory, HOME_KEY_FILE);
  try {
    assertKnownEncryption(file, await readKeyFile(file, true));
    return true;
  } catch (error) {
    if (isProblem(error, 'KEY_FILE_MISSING')) return false;
    throw error;
  }
}

/** Encrypts the key of a home with another passphrase, or puts another key in its place. */
export async function relockHomeKey(key: HomeKey, options: HomeKeyOptions): Promise<void> {
  await replacePrivateFile(join(options.directory, HOME_KEY_FILE), await encryptWithPassphrase(key.identity, options));
}

export interface LockOptions {
  /** A share is written to this key, if there is one. */
  readonly homeKey?: HomeKey | undefined;
  /** In place of `homeKey`, on a machine that has only its public part. */
  readonly recipient?: string | undefined;
  /** Recipients that open a share too, if it is written to the key of a home. */
  readonly backup?: readonly string[];
  /**
   * Without a home key, a share is written with this passphrase; or in the clear if it is undefined
   * too.
   */
  readonly passphrase?: string | undefined;
  /** log2 of scrypt's cost when writing with a passphrase. */
  readonly workFactor?: number | undefined;
}

/** The version of an encrypted file is that of age, in its first line. @throws Problem `NEWER_RELEASE` */
export function assertKnownEncryption(file: string, content: Uint8Array): void {
  const start = Buffer.from(content.subarray(0, 40)).toString('latin1');
  assertKnownVersion('encrypted', Number(/^age-encryption\.org\/v([0-9]+)\n/.exec(start)?.[1]), file);
}

/** Whether a file was encrypted with a passphrase, and not to the key of a home. */
export function hasPassphrase(content: Uint8Array): boolean {
  return Buffer.from(content.subarray(0, 100)).toString('latin1').includes('\n-> scrypt ');
}

/** @returns undefined if the share is to be written in the clear */
export async function lockShare(
  text: string,
  { homeKey, recipient = homeKey?.recipient, backup = [], passphrase, ...options }: LockOptions,
): Promise<Uint8Array | undefined> {
  if (recipient === undefined)
    return passphrase === undefined ? undefined : await encryptWithPassphrase(text, { passphrase, ...options });
  const encrypter = new Encrypter();
  addBackupKeys(encrypter, backup);
  encrypter.addRecipient(recipient);
  return await encrypter.encrypt(text);
}

/**
 * @param mistake - what the operator may have got wrong.
 * @throws Problem `KEY_FILE_LOCKED`
 */
export async function unlockShare(
  file: string,
  content: Uint8Array,
  keys: LockOptions,
  mistake?: string,
): Promise<Uint8Array> {
  const { homeKey, passphrase } = keys;
  if (homeKey === undefined && passphrase === undefined)
    throw new Problem('KEY_FILE_LOCKED', 'not decrypted (it is encrypted and no passphrase was given)', {
      place: file,
    });
  // The key of the home is open, so the passphrase is right.
  const isForAnother = homeKey !== undefined && !hasPassphrase(content);
  const decrypter = isForAnother ? decrypterOf(homeKey) : new Decrypter();
  if (!isForAnother && passphrase !== undefined) decrypter.addPassphrase(passphrase);
  const another = `it is encrypted to another home's ${HOME_KEY_FILE}, not to ${homeKey?.recipient}`;
  return await decrypt(file, content, decrypter, mistake ?? (isForAnother ? another : undefined));
}

/** To load the key takes as long as to open a share with it. */
const DECRYPTERS = new WeakMap<HomeKey, Decrypter>();

function decrypterOf(homeKey: HomeKey): Decrypter {
  const known = DECRYPTERS.get(homeKey);
  if (known !== undefined) return known;
  const decrypter = new Decrypter();
  decrypter.addIdentity(homeKey.identity);
  DECRYPTERS.set(homeKey, decrypter);
  return decrypter;
}

export async function encryptWithPassphrase(
  text: string | Uint8Array,
  { passphrase, workFactor }: Pick<HomeKeyOptions, 'passphrase' | 'workFactor'>,
): Promise<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(workFactor ?? SCRYPT_WORK_FACTOR);
  return await encrypter.encrypt(text);
}

async function decrypt(
  file: string,
  content: Uint8Array,
  decrypter: Decrypter,
  mistake = `wrong passphrase, another home's ${HOME_KEY_FILE}`,
): Promise<Uint8Array> {
  assertKnownEncryption(file, content);
  try {
    return await decrypter.decrypt(content);
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : 'unknown';
    const problem = isWrongKey(cause)
      ? `${mistake}, or the first lines of the file are damaged`
      : `it is damaged or cut off: ${message}`;
    throw new Problem('KEY_FILE_LOCKED', `not decrypted (${problem})`, { place: file, cause });
  }
}

/** The library says this if no key opens a file. All its other messages are about the file itself. */
export function isWrongKey(cause: unknown): boolean {
  return cause instanceof Error && cause.message.startsWith('no identity matched');
}

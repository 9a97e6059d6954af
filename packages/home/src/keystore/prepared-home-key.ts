/**
 * The key of a home that does not exist yet (`keys init`).
 *
 * It is made on the cosigner's own machine, under a passphrase that stays there. The file has the
 * public key, and the future `shares/home.key`. So the machine that makes the home can encrypt the
 * shares and deliver a whole home, and cannot open what it has written.
 */

import { join } from 'node:path';
import { FORMATS } from '@quorumsign/base';
import { z } from 'zod';
import { fields, parseVersioned, renderJson } from '../files/json.js';
import { CHECK_THE_PATH, readKeyFile, writePrivateFile } from '../files/private-file.js';
import { backupKeyProblem } from './backup-keys.js';
import {
  encryptWithPassphrase,
  generateHomeKey,
  HOME_KEY_FILE,
  type HomeKeyOptions,
  hasPassphrase,
} from './home-key.js';

export interface PreparedHomeKey {
  /** Public: `age1…`. */
  readonly recipient: string;
  /** The private key, encrypted with the passphrase. */
  readonly locked: Uint8Array;
}

const PUBLIC = 'expected a public key (age1…)';
const LOCKED = 'expected a key that is encrypted with a passphrase';

const preparedSchema = fields({
  version: z.literal(FORMATS.preparedHomeKey.version, `expected ${FORMATS.preparedHomeKey.version}`),
  publicKey: z.string(PUBLIC).refine((text) => backupKeyProblem(text) === undefined, PUBLIC),
  lockedKey: z
    .base64(LOCKED)
    .transform((text) => Uint8Array.from(Buffer.from(text, 'base64')))
    .refine(hasPassphrase, LOCKED),
});

/** @returns the public key. @throws Problem `KEY_FILE_EXISTS` */
export async function prepareHomeKey(file: string, lock: Omit<HomeKeyOptions, 'directory'>): Promise<string> {
  const { identity, recipient: publicKey } = await generateHomeKey();
  const lockedKey = Buffer.from(await encryptWithPassphrase(identity, lock)).toString('base64');
  const content = { version: FORMATS.preparedHomeKey.version, publicKey, lockedKey };
  await writePrivateFile(file, renderJson(content));
  return publicKey;
}

/** @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_MALFORMED`, `NEWER_RELEASE` */
export async function readPreparedHomeKey(file: string): Promise<PreparedHomeKey> {
  const content = await readKeyFile(file, false, CHECK_THE_PATH);
  const { publicKey, lockedKey } = parseVersioned('preparedHomeKey', file, content, preparedSchema);
  return { recipient: publicKey, locked: lockedKey };
}

/** @param directory - the `shares` folder of a new home. @throws Problem `KEY_FILE_EXISTS` */
export async function placeHomeKey(directory: string, { locked }: PreparedHomeKey): Promise<void> {
  await writePrivateFile(join(directory, HOME_KEY_FILE), locked);
}

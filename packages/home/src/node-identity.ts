/**
 * The Ed25519 seed of this cosigner's identity on encrypted connections with nodes
 * (SecretConnection). It is stored, and not made again at each start, because a node can be
 * configured to accept only one identity.
 */

import { assertKnownVersion, Problem, versionLine } from '@quorumsign/base';
import { readSavedFile, writePrivateFile } from './keystore/private-file.js';

const SEED_BYTES = 32;

/** Writes a new seed. The file must not exist yet. @throws KeystoreError `KEY_FILE_EXISTS` */
export async function writeNodeIdentity(file: string, seed: Uint8Array): Promise<void> {
  await writePrivateFile(file, `${Buffer.from(seed).toString('hex')}\n`);
}

/** @throws KeystoreError `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`; Problem `FILE` */
export async function readNodeIdentity(file: string): Promise<Uint8Array> {
  const content = await readSavedFile(file, true);
  const text = content.toString('latin1').trim();
  content.fill(0);
  assertKnownVersion('nodeIdentity', versionLine(text), file);
  if (/^[0-9a-f]{64}$/.test(text)) return Uint8Array.from(Buffer.from(text, 'hex'));
  const problem = `these are not ${2 * SEED_BYTES} hexadecimal digits; copy this file alone again, from a backup of this home`;
  throw new Problem({ code: 'FILE', path: file, problem });
}

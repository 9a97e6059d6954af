/** The Ed25519 identities of both ends of an encrypted connection with a node (SecretConnection). */

import { assertKnownVersion, versionLine } from '@quorumsign/base';
import { z } from 'zod';
import type { HomeContext } from '../context.js';
import { readSavedFile, writePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { readTextFile } from '../files/text-file.js';

const SEED_BYTES = 32;

/**
 * The Ed25519 seed of this cosigner's identity on encrypted connections with nodes
 * (SecretConnection). It is stored, and not made again at each start, because a node can be
 * configured to accept only one identity.
 *
 * Writes a new seed. The file must not exist yet. @throws Problem `KEY_FILE_EXISTS`
 */
export async function writeNodeIdentity(context: Pick<HomeContext, 'randomBytes'>, file: string): Promise<void> {
  await writePrivateFile(file, `${Buffer.from(context.randomBytes(SEED_BYTES)).toString('hex')}\n`);
}

/** @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `FILE` */
export async function readNodeIdentity(file: string): Promise<Uint8Array> {
  const content = await readSavedFile(file, true);
  const text = content.toString('latin1').trim();
  content.fill(0);
  assertKnownVersion('nodeIdentity', versionLine(text), file);
  if (/^[0-9a-f]{64}$/.test(text)) return Uint8Array.from(Buffer.from(text, 'hex'));
  const problem = `these are not ${2 * SEED_BYTES} hexadecimal digits; copy this file alone again, from a backup of this home`;
  throw badFile(file, problem);
}

const FILE_BYTES_MAX = 16 * 1024;

const nodeKeySchema = z.object({
  // The validator's key file lies beside it, and differs only by such fields.
  address: z.never().optional(),
  priv_key: z.object({ type: z.string().endsWith('/PrivKeyEd25519'), value: z.base64().length(88) }),
});

/**
 * Reads a node's `node_key.json`. No message repeats its content.
 *
 * @returns the seed of its Ed25519 key @throws Problem `FILE`
 */
export async function readNodeKey(path: string): Promise<Uint8Array> {
  const text = await readTextFile(path, FILE_BYTES_MAX);
  try {
    return Buffer.from(nodeKeySchema.parse(JSON.parse(text)).priv_key.value, 'base64').subarray(0, SEED_BYTES);
  } catch {
    throw badFile(path, "this is not a node key of type Ed25519. Give config/node_key.json of the node's home");
  }
}

/** Reads a node's `node_key.json`. No message repeats its content. */

import { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { readTextFile } from './text-file.js';

const FILE_BYTES_MAX = 16 * 1024;
const SEED_BYTES = 32;

const nodeKeySchema = z.object({
  // The validator's key file lies beside it, and differs only by such fields.
  address: z.never().optional(),
  priv_key: z.object({ type: z.string().endsWith('/PrivKeyEd25519'), value: z.base64().length(88) }),
});

/** @returns the seed of its Ed25519 key @throws Problem `FILE` */
export async function readNodeKey(path: string): Promise<Uint8Array> {
  const text = await readTextFile(path, FILE_BYTES_MAX);
  try {
    return Buffer.from(nodeKeySchema.parse(JSON.parse(text)).priv_key.value, 'base64').subarray(0, SEED_BYTES);
  } catch {
    const problem = "this is not a node key of type Ed25519. Give config/node_key.json of the node's home";
    throw new Problem({ code: 'FILE', path, problem });
  }
}

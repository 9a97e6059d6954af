/**
 * Reads the files of a Horcrux 3 cosigner: its shard of the key (`signer/cosigner_key.go`) and how
 * far it has signed (`signer/sign_state.go`).
 *
 * A shard is a FROST share with the same identifier. Only the points that belong to it are missing.
 */

import { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { HEIGHT_MAX } from '../config/ranges.js';
import { base64Bytes, jsonIn } from '../files/json.js';
import { CHECK_THE_PATH, readSavedFile } from '../files/private-file.js';
import { malformed } from '../files/problems.js';
import { addressOf } from '../keystore/ed25519.js';
import { type FileForm, formOf, wrongForm } from './file-forms.js';

/**
 * The prefix that stands before the 32 bytes of a public key: protobuf, and amino in files that
 * Horcrux 2 wrote.
 */
const KEY_PREFIXES = ['0a20', '1624de6420'];

const shardSchema = z.object({
  pubKey: z.base64(),
  privateShard: base64Bytes(32),
  id: z.int().min(1).max(255),
});

const stateSchema = z.object({ height: z.string().regex(/^(0|[1-9][0-9]{0,18})$/) });

const SHARD_REMEDIES: Partial<Record<FileForm, string>> = {
  horcrux2Key: 'run horcrux config migrate first, which makes the files of Horcrux 3',
  key: 'this is the whole key: give it to quorumsign cluster create --key',
};

export interface HorcruxShard {
  /** 1 to 255. */
  readonly identifier: number;
  /** The validator's public key, 32 bytes. */
  readonly groupKey: Uint8Array;
  /** Scalar, 32 bytes, little-endian. Secret: the caller wipes it. */
  readonly share: Uint8Array;
}

/** Reads `CHAIN_shard.json`. @throws Problem `key` */
export async function readHorcruxShard(file: string): Promise<HorcruxShard> {
  return parseHorcruxShard(file, await readSavedFile(file, false, CHECK_THE_PATH));
}

/** @param file - for messages. @param content - is wiped. @throws Problem `key` */
export function parseHorcruxShard(file: string, content: Buffer): HorcruxShard {
  try {
    const found = formOf(content);
    if (found !== undefined && found !== 'horcruxShard')
      throw wrongForm(file, { expected: 'horcruxShard', found, remedy: SHARD_REMEDIES[found] ?? CHECK_THE_PATH });
    const shard = shardSchema.safeParse(jsonIn(String(content))).data;
    if (shard === undefined) throw damaged(file, 'one shard of a Horcrux key', 'copy it again, from its backup');
    const groupKey = publicKeyIn(shard.pubKey);
    if (groupKey !== undefined) return { identifier: shard.id, groupKey, share: shard.privateShard };
    throw new Problem('KEY_TYPE_UNSUPPORTED', 'this key is a shard of another key type', { place: file });
  } finally {
    content.fill(0);
  }
}

/**
 * Reads the height in `CHAIN_share_sign_state.json` or `CHAIN_priv_validator_state.json`. Horcrux
 * writes them after a share has left, and does not sync them. So it may have signed one height
 * more.
 *
 * @returns 0 if the file says that nothing was signed
 * @throws Problem `key`
 */
export async function readHorcruxHeight(file: string): Promise<bigint> {
  const remedy = 'give --floor HEIGHT, a height above the latest height of every node';
  const content = await readSavedFile(file, false, remedy);
  const found = formOf(content);
  if (found !== undefined && found !== 'horcruxState' && found !== 'state')
    throw wrongForm(file, { expected: 'horcruxState', found, remedy });
  const height = BigInt(stateSchema.safeParse(jsonIn(String(content))).data?.height ?? -1);
  if (height < 0n || height >= HEIGHT_MAX) throw damaged(file, 'the state of Horcrux', remedy);
  return height;
}

/** @param pubKey - as in a shard. @returns the validator's address; undefined for another key type */
export function shardAddress(pubKey: string): string | undefined {
  const groupKey = publicKeyIn(pubKey);
  return groupKey && addressOf(groupKey);
}

function publicKeyIn(base64: string): Uint8Array | undefined {
  const text = Buffer.from(base64, 'base64').toString('hex');
  const prefix = KEY_PREFIXES.find((each) => text.startsWith(each) && text.length === each.length + 64);
  return prefix === undefined ? undefined : Uint8Array.from(Buffer.from(text.slice(prefix.length), 'hex'));
}

function damaged(file: string, expected: string, remedy: string): Problem {
  return malformed(file, `this is not ${expected}, or only a part of it; ${remedy}`);
}

/**
 * Reads the chains of the kms.yaml of cosmos/kms (its `config/config.go` and `config/validate.go`).
 * That file always lies in the signer's home, where its relative paths start. Its key and state
 * files are those of CometBFT.
 */

import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { z } from 'zod';
import { type CommandContext, warnOn } from '../context.js';
import type { ListedChain } from './create-options.js';
import type { TmkmsSource } from './tmkms-chains.js';

/** Go reads a missing value, null and an empty text alike. */
const optional = z.string().nullish();

const schema = z.object({
  chains: z.array(z.object({ id: z.string(), state_file: optional })),
  validators: z.array(z.object({ chain_id: z.string(), addr: z.string() })).nullish(),
  keys: z.array(
    z.object({ chain_ids: z.array(z.string()), backend: optional, algorithm: optional, key_file: optional }),
  ),
  grpc: z.unknown().optional(),
});

type Source = Omit<TmkmsSource, 'workingDirectory'>;
type Context = Pick<CommandContext, 'stderr' | 'now'>;

/** Our own list of chains is a sequence, and `keys` of quorumsign.yaml is a mapping. */
export function isKmsConfig(document: unknown): boolean {
  return z.object({ keys: z.array(z.unknown()) }).safeParse(document).success;
}

/** No message quotes the file, which may have the PIN of an HSM. @throws Problem `USAGE` */
export async function readKmsChains(document: unknown, source: Source, context: Context): Promise<ListedChain[]> {
  const { file } = source;
  const found = schema.safeParse(document);
  if (!found.success) {
    const [{ path = [], message = '' } = {}] = found.error.issues;
    throw usageError(`${file} is no configuration of cosmos/kms: ${path.join('.')}: ${message}`);
  }
  const { chains, validators, keys, grpc } = found.data;
  if (grpc) warnOn(context)(`${file} also serves keys under grpc. They are not moved, so keep their files`);
  if (validators?.some(({ addr }) => addr.startsWith('noise://')))
    warnOn(context)('a node with noise:// accepts one peer id, and needs that of a cosigner: docs/nodes.md#noise');
  const listed: ListedChain[] = [];
  for (const { id: chainId, state_file } of chains)
    listed.push({
      chainId,
      key: findKey(chainId, keys, source),
      // With an endpoint the chain stands by, and the old signer goes on. So its state of now is no floor.
      state: source.hasRpc(chainId)
        ? undefined
        : await findState(chainId, resolve(source.directory, state_file || join('state', `${chainId}.json`)), context),
      floor: undefined,
      neverSigned: false,
      node: (validators ?? []).flatMap(({ chain_id, addr }) => (chain_id === chainId ? addr : [])),
      rpc: [],
    });
  return listed;
}

function findKey(chainId: string, keys: z.infer<typeof schema>['keys'], { file, directory }: Source): string {
  const refuse = (problem: string): Error =>
    usageError(`${file}: ${problem}. Take that chain out of a copy of the file in the same directory`);
  const own = keys.filter(({ chain_ids }) => chain_ids.includes(chainId));
  const [key] = own;
  if (key === undefined || own.length > 1) throw refuse(`${chainId} has ${own.length} keys, and one is needed`);
  if ((key.backend || 'file') !== 'file' || !key.key_file)
    throw refuse(`the key of ${chainId} is not in a file, and one in an HSM or in AWS KMS cannot be read`);
  // A raw key of another type has 32 bytes too, and would be taken for a seed.
  if ((key.algorithm || 'ed25519') !== 'ed25519') throw refuse(`the key of ${chainId} is not ed25519`);
  return resolve(directory, key.key_file);
}

/** A signer writes its state at every vote. An older file is hardly the one that it has used until now. */
const FRESH_MS = 3_600_000;

/** The directory may be an old copy of the home, and a stale state gives a floor that is too low. */
async function findState(chainId: string, path: string, context: Context): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined && context.now().getTime() - found.mtimeMs <= FRESH_MS) return path;
  const problem = found
    ? `${path} was last written at ${found.mtime.toISOString()}, so it may be a stale copy`
    : `The state of ${chainId} is not at ${path}`;
  throw usageError(
    `${problem}. Give --rpc ${chainId}=URL, so that the chain stands by and needs no state. Or name its key and its last state in a list in YAML`,
  );
}

/**
 * `--chains FILE`: many chains for `cluster create` and `keys split`. Each entry says what the flags
 * say of one chain, and is checked by the same code.
 */

import { dirname, resolve } from 'node:path';
import { CHAINS_MAX, chainIdText, readTextFile, readYaml } from '@quorumsign/home';
import { z } from 'zod';
import type { CommandContext } from '../context.js';
import { usageError } from '../errors.js';
import type { CreateFlags, ListedChain } from './create-options.js';
import { readTmkmsChains } from './tmkms-chains.js';

const LIST_BYTES_MAX = 1024 * 1024;

const entrySchema = z.strictObject({
  chainId: chainIdText,
  key: z.string().optional(),
  state: z.string().optional(),
  // As text only: YAML reads 850.000 as 850.
  floor: z.string('expected a height in quotes').optional(),
  neverSigned: z.boolean().default(false),
  nodes: z.array(z.string()).default([]),
  rpc: z.array(z.string()).default([]),
});

type ChainFlags = Partial<
  Pick<CreateFlags, 'chainId' | 'key' | 'noKey' | 'state' | 'floor' | 'neverSigned' | 'node' | 'listen' | 'rpc'>
>;

/**
 * @param file - a list in YAML, or the configuration of tmkms. Paths in it start at its directory
 * @throws CliError `USAGE`; HomeError `FILE`
 */
export async function readChainList(file: string, flags: ChainFlags): Promise<ListedChain[]> {
  refuseFlagsOfOne(flags);
  const text = await readTextFile(file, LIST_BYTES_MAX);
  const isTmkms = file.endsWith('.toml');
  const listed = isTmkms ? readTmkmsChains(text, file) : readYamlList(text, file);
  assertDistinct(listed, file);
  const endpoints = (flags.rpc ?? []).map((given) => endpointOf(given, listed));
  const beside = (path: string | undefined): string | undefined => path && resolve(dirname(file), path);
  return listed.map((chain) => {
    const rpc = [...chain.rpc, ...endpoints.flatMap(({ chainId, url }) => (chainId === chain.chainId ? url : []))];
    // With an endpoint the chain stands by, and tmkms goes on. So its state of now is no floor.
    const state = isTmkms && rpc.length > 0 ? undefined : beside(chain.state);
    return { ...chain, key: beside(chain.key), state, rpc };
  });
}

/** Does the work for each chain in turn. The message of an error names flags, so a line before it names the entry. */
export async function forEachListed<T>(
  chains: readonly ListedChain[],
  context: Pick<CommandContext, 'stderr'>,
  work: (chain: ListedChain) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  for (const chain of chains) {
    try {
      results.push(await work(chain));
    } catch (error) {
      blameEntry(chain.chainId, context);
      throw error;
    }
  }
  return results;
}

export function blameEntry(chainId: string, { stderr }: Pick<CommandContext, 'stderr'>): void {
  stderr.write(`The entry of ${chainId} in --chains cannot be used. Nothing was written.\n`);
}

function refuseFlagsOfOne({ chainId, key, noKey, state, floor, neverSigned, node, listen }: ChainFlags): void {
  const given = {
    '--chain-id': chainId,
    '--key': key,
    '--no-key': noKey,
    '--state': state,
    '--floor': floor,
    '--never-signed': neverSigned,
    '--node': node?.[0],
    '--listen': listen?.[0],
  };
  const [flag] = Object.entries(given).find(([, value]) => value !== undefined && value !== false) ?? [];
  if (flag !== undefined) throw usageError(`${flag} is for one chain. Leave it out beside --chains`);
}

function readYamlList(text: string, file: string): ListedChain[] {
  const document = readYaml(text);
  if (Array.isArray(document)) throw usageError(`${file} is no YAML: ${document[0]?.message}`);
  const found = z.array(entrySchema, 'expected a list of chains').safeParse(document.toJS());
  if (!found.success)
    throw usageError(
      found.error.issues.map(({ path, message }) => `${file}: ${path.join('.')}: ${message}`).join('\n'),
    );
  return found.data.map(({ chainId, key, state, floor, neverSigned, nodes: node, rpc }) => {
    return { chainId, key, state, floor, neverSigned, node, rpc };
  });
}

function assertDistinct(listed: readonly ListedChain[], file: string): void {
  if (listed.length === 0 || listed.length > CHAINS_MAX)
    throw usageError(`${file} has ${listed.length} chains, and a cluster signs for 1 to ${CHAINS_MAX}`);
  const twice = (values: readonly string[]) => values.find((value, at) => values.indexOf(value) !== at);
  const chainId = twice(listed.map((chain) => chain.chainId));
  if (chainId !== undefined) throw usageError(`${file} has the chain ${chainId} twice`);
  const node = twice(listed.flatMap((chain) => [...new Set(chain.node)]));
  if (node !== undefined) throw usageError(`${file} gives the node ${node} to two chains`);
}

/** The text is never repeated, because a URL may hold a token. */
function endpointOf(given: string, listed: readonly ListedChain[]): { chainId: string; url: string } {
  const chainId = listed.find((chain) => given.startsWith(`${chain.chainId}=`))?.chainId;
  if (chainId === undefined) throw usageError('Beside --chains, give --rpc CHAIN=URL, with a chain of that file');
  return { chainId, url: given.slice(chainId.length + 1) };
}

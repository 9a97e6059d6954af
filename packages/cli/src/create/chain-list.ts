/**
 * `--chains FILE`: many chains for `cluster create` and `keys split`. Each entry says what the flags
 * say of one chain, and is checked by the same code.
 */

import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { CHAINS_MAX, chainIdText, offsetOf, readTextFile, readYaml, type YamlProblem } from '@quorumsign/home';
import { z } from 'zod';
import { type CommandContext, withoutControls } from '../context.js';
import type { CreateFlags, ListedChain } from './create-options.js';
import { isKmsConfig, readKmsChains } from './kms-chains.js';
import { readTmkmsChains, type TmkmsSource } from './tmkms-chains.js';

const LIST_BYTES_MAX = 1024 * 1024;
const PROBLEMS_MAX = 10;
const MESSAGE_CHARACTERS_MAX = 200;
/** A table or an assignment. No list of chains in YAML has such a line. */
const TOML_LINE = /^[ \t]*(\[\[|\w+[ \t]*=)/m;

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
  Pick<
    CreateFlags,
    'chainId' | 'key' | 'noKey' | 'state' | 'floor' | 'neverSigned' | 'node' | 'listen' | 'rpc' | 'tmkmsDir'
  >
>;

/**
 * @param files - each a list in YAML, or the configuration of tmkms or cosmos/kms. A pipe has no name that tells which
 * @throws Problem `USAGE`, `FILE`
 */
export async function readChainList(
  files: readonly string[],
  flags: ChainFlags,
  context: Pick<CommandContext, 'stderr' | 'now'>,
): Promise<ListedChain[]> {
  refuseFlagsOfOne(flags);
  const listed: ListedChain[] = [];
  const hasRpc = (chainId: string): boolean => flags.rpc?.some((given) => given.startsWith(`${chainId}=`)) === true;
  for (const file of files) {
    const text = await readTextFile(file, LIST_BYTES_MAX);
    const directory = (await stat(file)).isFile() && !file.startsWith('/dev/') ? dirname(file) : '.';
    const source = { file, directory, workingDirectory: flags.tmkmsDir, hasRpc };
    listed.push(
      ...(TOML_LINE.test(text) ? readTmkmsChains(text, source) : await readYamlChains(text, source, context)),
    );
  }
  assertDistinct(listed, files.join(' with '));
  const endpoints = (flags.rpc ?? []).map((given) => endpointOf(given, listed));
  return listed.map((chain) => ({
    ...chain,
    rpc: [...chain.rpc, ...endpoints.flatMap(({ chainId, url }) => (chainId === chain.chainId ? url : []))],
  }));
}

/** Does the work for each chain in turn. The message of an error names flags, so a line before it names the entry. */
export async function forEachListed<Chain extends ListedChain, T>(
  chains: readonly Chain[],
  context: Pick<CommandContext, 'stderr'>,
  work: (chain: Chain) => Promise<T>,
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
  stderr.write(`The entry of ${withoutControls(chainId)} in --chains cannot be used. Nothing was written.\n`);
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

async function readYamlChains(
  text: string,
  source: TmkmsSource,
  context: Pick<CommandContext, 'stderr' | 'now'>,
): Promise<ListedChain[]> {
  const { file, directory } = source;
  const refuse = (problems: readonly YamlProblem[]): Error => {
    const lineOf = (offset: number): number => text.slice(0, offset).split(/\r\n?|\n/).length;
    const lines = problems
      .slice(0, PROBLEMS_MAX)
      .map(({ offset, message }) => `${file}:${lineOf(offset)}: ${message.slice(0, MESSAGE_CHARACTERS_MAX)}`);
    const more = problems.length > PROBLEMS_MAX ? [`and ${problems.length - PROBLEMS_MAX} more`] : [];
    return usageError([...lines, ...more].join('\n'));
  };
  const document = readYaml(text);
  if (Array.isArray(document)) throw refuse(document);
  const content: unknown = document.toJS();
  if (isKmsConfig(content)) return await readKmsChains(content, source, context);
  const found = z.array(entrySchema, 'expected a list of chains').safeParse(content);
  if (!found.success)
    throw refuse(
      found.error.issues.map(({ path, message }) => ({
        offset: offsetOf(document, path),
        message: path.length > 1 ? `${path.slice(1).join('.')}: ${message}` : message,
      })),
    );
  const beside = (path: string | undefined): string | undefined => path && resolve(directory, path);
  return found.data.map(({ chainId, key, state, floor, neverSigned, nodes: node, rpc }) => {
    return { chainId, key: beside(key), state: beside(state), floor, neverSigned, node, rpc };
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

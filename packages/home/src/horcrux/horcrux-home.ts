/**
 * The home of a Horcrux 3 cosigner: where its files are, and what its `config.yaml` says
 * (`signer/config.go`, `cmd/horcrux/cmd/root.go`). Nothing is written there.
 */

import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isProblem, type Problem, usageError } from '@quorumsign/base';
import { z } from 'zod';
import { badFile } from '../files/problems.js';
import { readYaml } from '../files/read-yaml.js';
import { readTextFile } from '../files/text-file.js';

const CONFIG_BYTES_MAX = 1024 * 1024;
const SHARD = '_shard.json';
const WHERE = 'give the directory that horcrux start has as --home, by default ~/.horcrux';

const configSchema = z.object({
  signMode: z.string().optional(),
  keyDir: z.string().nullish(),
  thresholdMode: z
    .object({ threshold: z.int().min(1), cosigners: z.array(z.object({ shardID: z.int() })).min(1) })
    .nullish(),
});

export interface HorcruxHome {
  readonly folder: string;
  /** The folder with the shards. */
  readonly keyDirectory: string;
  readonly threshold: number;
  /** How many cosigners there are. */
  readonly cosigners: number;
}

/**
 * @param keyDirectory - where the shards are, if not where `config.yaml` says
 * @throws Problem `USAGE`, `FILE`
 */
export async function openHorcruxHome(folder: string, keyDirectory: string | undefined): Promise<HorcruxHome> {
  const found = await stat(folder).catch(() => undefined);
  if (found?.isDirectory() !== true) {
    const what = found === undefined ? 'cannot be read' : 'is a file';
    throw usageError(`${folder} ${what}, so it is not the home of Horcrux (a directory with config.yaml); ${WHERE}`);
  }
  const path = join(folder, 'config.yaml');
  const text = await readTextFile(path, CONFIG_BYTES_MAX, `copy it again; ${WHERE}`).catch((cause: unknown) => {
    if (isProblem(cause, 'command') && cause.cause === undefined) throw cause;
    throw badFile(path, `this directory has no configuration of Horcrux that can be read; ${WHERE}`, cause);
  });
  return horcruxHomeOf(folder, text, keyDirectory);
}

/** @param text - of its `config.yaml`. @throws Problem `FILE` */
export function horcruxHomeOf(folder: string, text: string, keyDirectory?: string): HorcruxHome {
  const path = join(folder, 'config.yaml');
  const { keyDir, thresholdMode, signMode } = readConfig(path, text);
  const keys = keyDirectory ?? (keyDir ? resolve(folder, keyDir) : folder);
  if (signMode === 'single') {
    const problem = `this Horcrux has signMode single: there are no shards, but one whole key. Split that: quorumsign cluster create --key ${join(keys, 'CHAIN_priv_validator_key.json')} --state ${join(folder, 'state', 'CHAIN_priv_validator_state.json')}`;
    throw badFile(path, problem);
  }
  if (!thresholdMode) throw notHorcrux3(path);
  return {
    folder,
    keyDirectory: keys,
    threshold: thresholdMode.threshold,
    cosigners: thresholdMode.cosigners.length,
  };
}

function readConfig(path: string, text: string): z.infer<typeof configSchema> {
  const document = readYaml(text);
  if (Array.isArray(document)) {
    const problem = `this is not a whole configuration of Horcrux 3 (${document[0]?.message}); copy it again from the machine where Horcrux runs`;
    throw badFile(path, problem);
  }
  let value: unknown;
  try {
    value = document.toJS();
  } catch (cause) {
    throw notHorcrux3(path, cause);
  }
  if (typeof value === 'object' && value !== null && 'chain-id' in value)
    throw badFile(path, 'this is the configuration of Horcrux 2; run horcrux config migrate first');
  const config = configSchema.safeParse(value).data;
  if (config === undefined) throw notHorcrux3(path);
  return config;
}

function notHorcrux3(path: string, cause?: unknown): Problem {
  const problem =
    'this is not a whole configuration of Horcrux 3 with thresholdMode; copy it again from the machine where Horcrux runs';
  return badFile(path, problem, cause);
}

/** The chains of which there are shards. */
export async function listShardChains({ keyDirectory }: Pick<HorcruxHome, 'keyDirectory'>): Promise<string[]> {
  const names = await readdir(keyDirectory).catch((): string[] => []);
  return names.flatMap((name) => chainOfShardFile(name) ?? []).sort();
}

export function chainOfShardFile(name: string): string | undefined {
  return name.endsWith(SHARD) ? name.slice(0, -SHARD.length) : undefined;
}

/** The state of this machine's shard, and then that of the whole signatures. */
export function stateFilesOf(folder: string, chainId: string): string[] {
  return ['share_sign_state', 'priv_validator_state'].map((name) => join(folder, 'state', `${chainId}_${name}.json`));
}

/**
 * The file with the shard of a chain.
 *
 * @throws Problem `FILE` if there is none. It names the chains of which there are shards
 */
export async function findShard({ keyDirectory }: HorcruxHome, chainId: string): Promise<string> {
  const path = join(keyDirectory, `${chainId}${SHARD}`);
  const chains = await listShardChains({ keyDirectory });
  if (chains.includes(chainId)) return path;
  const problem =
    chains.length === 0
      ? 'there is no shard in this directory; if the shards are elsewhere (keyDir in config.yaml), give that directory: --key-dir DIR'
      : `there is no shard of chain ${chainId}, only of ${chains.join(', ')}; check --chain-id`;
  throw badFile(path, problem);
}

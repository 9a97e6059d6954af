/** Reads the chains of a tmkms.toml: `[[chain]]`, `[[validator]]` and `[[providers.softsign]]`. */

import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { parse, TomlError } from 'smol-toml';
import { z } from 'zod';
import type { ListedChain } from './create-options.js';

const softsign = z.object({ chain_ids: z.array(z.string()), key_type: z.string().optional(), path: z.string() });

const schema = z.object({
  chain: z.array(z.object({ id: z.string(), state_file: z.string().optional() })),
  validator: z
    .array(z.object({ chain_id: z.string(), addr: z.string(), max_height: z.unknown().optional() }))
    .default([]),
  providers: z.object({ softsign: z.array(softsign).default([]) }).prefault({}),
});

export interface TmkmsSource {
  readonly file: string;
  /** Stands in for `workingDirectory` in the path of a key, if that is not given. */
  readonly directory: string;
  /** Where tmkms runs, and so where its relative paths start. */
  readonly workingDirectory: string | undefined;
  hasRpc(chainId: string): boolean;
}

/** @throws Problem `USAGE` */
export function readTmkmsChains(text: string, source: TmkmsSource): ListedChain[] {
  return parseTmkmsChains(text, source).map(({ state, ...chain }) => ({
    ...chain,
    // With an endpoint the chain stands by, and tmkms goes on. So its state of now is no floor.
    state: source.hasRpc(chain.chainId) ? undefined : findState(chain.chainId, state, source),
    floor: undefined,
    neverSigned: false,
    rpc: [],
  }));
}

/** `state` is the path as tmkms has it. @throws Problem `USAGE` */
export function parseTmkmsChains(
  text: string,
  source: Omit<TmkmsSource, 'hasRpc'>,
): { chainId: string; key: string; state: string; node: string[] }[] {
  const { file, directory, workingDirectory = directory } = source;
  const found = schema.safeParse(parseToml(text, file));
  if (!found.success) {
    const [{ path = [], message = '' } = {}] = found.error.issues;
    throw usageError(`${file} is no configuration of tmkms: ${path.join('.')}: ${message}`);
  }
  const { chain: chains, validator, providers } = found.data;
  const limited = validator.find(({ max_height }) => max_height !== undefined);
  if (limited !== undefined)
    throw usageError(
      `${file} stops ${limited.chain_id} at max_height ${limited.max_height}, and Quorumsign would sign on. Set halt-height in the node's app.toml instead, and take max_height out of a copy of the file`,
    );
  return chains.map(({ id: chainId, state_file }) => {
    const keys = providers.softsign.filter((each) => each.chain_ids.includes(chainId) && each.key_type !== 'account');
    if (keys.length !== 1)
      throw usageError(
        `${file} has ${keys.length} consensus keys of ${chainId} in [[providers.softsign]], and one is needed. A key in an HSM or a Ledger cannot be read. Take that [[chain]] out of a copy of the file, or list the key's backup in YAML`,
      );
    return {
      chainId,
      key: resolve(workingDirectory, keys[0]?.path ?? ''),
      // The default of tmkms.
      state: state_file ?? `${chainId}_priv_validator_state.json`,
      node: validator.flatMap(({ chain_id, addr }) => (chain_id === chainId ? addr : [])),
    };
  });
}

/** A stale state gives a floor that is too low. So its path is never guessed. */
function findState(chainId: string, named: string, { directory, workingDirectory }: TmkmsSource): string {
  const path = resolve(workingDirectory ?? directory, named);
  const refuse = (problem: string): Error =>
    usageError(
      `${problem}. tmkms starts a relative path at its working directory: give that with --tmkms-dir DIR. Or give --rpc ${chainId}=URL, so that the chain stands by and needs no state`,
    );
  if (!isAbsolute(named) && workingDirectory === undefined)
    throw refuse(`The state of ${chainId}, ${named}, is a relative path`);
  if (!existsSync(path)) throw refuse(`The state of ${chainId} is not at ${path}`);
  return path;
}

function parseToml(text: string, file: string): unknown {
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    // Its message quotes the file, which may have the password of an HSM.
    throw usageError(`${file}:${error.line}:${error.column}: this is no TOML`);
  }
}

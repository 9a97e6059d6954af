/** What some operations do on the operator's computer before any login. Files are read here. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { EXPORTED_STATE_FILE } from '@quorumsign/daemon/apply';
import { readTextFile, type SeedSource, sealedSeedText } from '@quorumsign/home';
import { assertFitsChains } from '../../many-chains.js';

const STATE_BYTES_MAX = 1024 * 1024;

/**
 * The key file lies beside the state, and old nodes have both in one file. Neither may leave this computer.
 *
 * @throws Problem `USAGE`, `FILE`
 */
export async function readState(input: { readonly state: string | undefined }): Promise<{ state?: string }> {
  assertFitsChains(input);
  const { state: file } = input;
  if (file === undefined) return {};
  const text = await readTextFile(file, STATE_BYTES_MAX);
  for (const up of ['..', '../..', '../../..'])
    if ((await readFile(join(file, up, EXPORTED_STATE_FILE), 'utf8').catch(() => '')) === text)
      throw usageError(
        `${file} is the state that keys export wrote, and has no vote of the other signer. Give that signer's own file, or leave --state out`,
      );
  if (/"(last_)?height"\s*:/.test(text) && !/priv_?key/i.test(text)) return { state: text };
  throw usageError(
    `${file} is no sign state, or has a private key too. Nothing was sent. Give the state alone, or --floor`,
  );
}

/** The seed is sealed here, so that the key file stays on this computer. @throws Problem `USAGE`, `key` */
export async function sealSeed(source: SeedSource): Promise<{ sealed: string }> {
  return { sealed: await sealedSeedText(source) };
}

/** The chain's mark knows nothing of what another signer has signed with this key. @throws Problem `USAGE` */
export async function checkNextKey(input: {
  readonly chainId: string;
  readonly key: string | undefined;
  readonly neverSigned: boolean;
  readonly whileHeld: boolean;
}): Promise<Record<never, never>> {
  const { chainId, key, neverSigned, whileHeld } = input;
  if (key === undefined && whileHeld) throw usageError('--while-held needs --key and --file');
  if (key !== undefined && !neverSigned && !whileHeld)
    throw usageError(
      `A next key must never have signed on ${chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
  return {};
}

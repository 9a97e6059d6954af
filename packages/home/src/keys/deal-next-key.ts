/** Splits a key from a file as the next key of a chain (ADR 28). `writeSplit` writes the shares. */

import { usageError } from '@quorumsign/base';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { addressIn } from '../keystore/disk-shares.js';
import { addressOf } from '../keystore/validator-key.js';
import { readNextKey } from '../shares/next-keys.js';
import { type DealtShares, dealToMembers, epochForKey, freshOut, type SplitTarget } from './split-keys.js';

export interface NextKeyRequest extends ConfiguredHome {
  readonly chainId: string;
  readonly keyFile: string | undefined;
  readonly neverSigned: boolean;
  readonly out: string;
}

/** @throws Problem `USAGE`, `HOME`, `WOULD_OVERWRITE`; KeystoreError */
export async function dealNextKey(
  context: Pick<HomeContext, 'randomBytes'>,
  request: NextKeyRequest,
): Promise<{ target: SplitTarget; dealt: DealtShares }> {
  const { home, config, chainId, keyFile } = request;
  const current = await epochForKey(home, config);
  await assertMayBeNext(request, config, current.directory);
  const target = { current, out: await freshOut(request) };
  const dealt = await dealToMembers(context, { target, keyFile });
  if ((await addressIn(current.directory, chainId)) === dealt.address)
    throw usageError(`--key is the key that ${chainId} has already.`);
  return { target, dealt: { ...dealt, keyId: nextKeyId(chainId) } };
}

/** @param folder - the shares of the current epoch. @throws Problem `USAGE`; KeystoreError */
async function assertMayBeNext(
  { chainId, neverSigned }: { readonly chainId: string; readonly neverSigned: boolean },
  { chains }: Config,
  folder: string,
): Promise<void> {
  const known = chains.map((each) => each.chainId);
  if (!known.includes(chainId) || (await addressIn(folder, chainId)) === undefined)
    throw usageError(
      `${chainId} has no key that a next one could replace. The chains of this home: ${known.join(', ')}`,
    );
  const next = await readNextKey(folder, chainId);
  if (next !== undefined)
    throw usageError(
      `${chainId} has the next key ${addressOf(next)} already. Remove one of its two keys first: quorumsign keys remove`,
    );
  // The chain's mark knows nothing of what another signer has signed with this key.
  if (!neverSigned)
    throw usageError(
      `A next key must never have signed on ${chainId}, and no other signer may have it. If that is so, add --never-signed.`,
    );
}

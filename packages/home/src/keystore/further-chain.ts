/**
 * A further chain id for a key. A chain that begins anew under another id keeps its validators. So
 * the share of the old id is written again for the new one, and each id has marks of its own.
 */

import { join } from 'node:path';
import type { Frost } from '@quorumsign/frost';
import { removePrivate } from '../files/private-file.js';
import { addressIn } from './disk-shares.js';
import { addressOf } from './ed25519.js';
import { chainFileName, readGroup, readShare, type ShareFileOptions, writeShare } from './share-files.js';

export interface FurtherChain {
  readonly chainId: string;
  /** The chain whose share is there already. */
  readonly keyOf: string;
}

/**
 * Writes the share of `keyOf` for `chainId` too, locked as `options` say. After a crash the new
 * share is there completely, or this can be done again.
 *
 * @param options - with the keys or the passphrase that open the share of `keyOf`
 * @throws Problem `key` as `readShare`; `KEY_FILE_EXISTS` if the chain has a share, or the public
 *   part of another key
 */
export async function writeFurtherShare(
  { keyOf, identifier, ...options }: ShareFileOptions & FurtherChain & { readonly identifier: number },
  frost: Pick<Frost, 'importShare' | 'checkShare' | 'checkGroup'>,
): Promise<void> {
  const { directory, chainId } = options;
  const group = await readGroup(directory, keyOf);
  frost.checkGroup(group);
  const share = await readShare({ ...options, chainId: keyOf, identifier, group }, frost);
  try {
    // The public part is written first. A crash may have left it alone.
    if ((await addressIn(directory, chainId)) === addressOf(group.groupKey))
      await removePrivate([join(directory, `${chainFileName(chainId)}.json`)]);
    await writeShare(options, group, share);
  } finally {
    share.destroy();
  }
}

/** Checks the key shares of a home without its passphrase, for `config check` and `doctor`. */

import { Problem } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import { checkShare } from '../keystore/check-share.js';
import { readGroup } from '../keystore/share-files.js';
import type { CurrentEpoch } from '../shares/current-epoch.js';
import { identifierIn } from '../shares/load-shares.js';
import { readNextKey } from '../shares/next-keys.js';
import { checkChainName } from './check-chain-name.js';
import { groupProblem } from './check-group.js';
import { checkImported } from './check-imported.js';

/** @throws Problem `HOME`; KeystoreError, FrostError */
export async function checkChain(current: CurrentEpoch, config: Config, chainId: string, home: string): Promise<void> {
  const { directory } = current;
  await checkChainName(directory, chainId);
  if (current.epoch.name === '') await checkImported(home, chainId);
  const group = await readGroup(directory, chainId);
  const frost = await loadFrost();
  frost.checkGroup(group);
  const problem = groupProblem(current, chainId, group);
  if (problem !== undefined) throw new Problem({ code: 'HOME', problem });
  await checkShare({ directory, chainId, identifier: identifierIn(current, config), group }, frost);
  if (await readNextKey(directory, chainId)) await checkChain(current, config, nextKeyId(chainId), home);
}

/** Checks the key shares of a home without its passphrase, for `config check` and `doctor`. */

import { loadFrost } from '@quorumsign/frost';
import { checkShare, listShares, readGroup } from '@quorumsign/keystore';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import { HomeError } from '../errors.js';
import { splitByKey } from '../shares/awaits-key.js';
import { type CurrentEpoch, readCurrentEpoch } from '../shares/current-epoch.js';
import { identifierIn } from '../shares/load-shares.js';
import { readNextKey } from '../shares/next-keys.js';
import { checkChainName } from './check-chain-name.js';
import { groupProblem } from './check-group.js';
import { checkImported } from './check-imported.js';
import { checkNodeTls } from './check-node-tls.js';

/** The first problem of each chain whose share or TLS files a start could not use. */
export async function chainProblems(
  home: string,
  config: Config,
  now: Date,
): Promise<{ readonly chainId: string; readonly problem: string }[]> {
  // A home in which this fails has other findings.
  const current = await readCurrentEpoch(home, config).catch(() => undefined);
  const check = async (chain: Config['chains'][number]): Promise<void> => {
    for (const node of chain.nodes) await checkNodeTls(home, node, now);
    if (current === undefined || (await splitByKey(current.directory, { chains: [chain] })).keyed.length === 0) return;
    const { chainId, keyOf } = chain;
    if (keyOf === undefined || (await listShares(current.directory)).some((share) => share.chainId === chainId))
      await checkChain(current, config, chainId, home);
  };
  const found: { chainId: string; problem: string }[] = [];
  for (const chain of config.chains)
    await check(chain).catch((error: Error) => found.push({ chainId: chain.chainId, problem: error.message }));
  return found;
}

/** @throws HomeError `HOME`; KeystoreError, FrostError */
export async function checkChain(current: CurrentEpoch, config: Config, chainId: string, home: string): Promise<void> {
  const { directory } = current;
  await checkChainName(directory, chainId);
  if (current.epoch.name === '') await checkImported(home, chainId);
  const group = await readGroup(directory, chainId);
  const frost = await loadFrost();
  frost.checkGroup(group);
  const problem = groupProblem(current, chainId, group);
  if (problem !== undefined) throw new HomeError({ code: 'HOME', problem });
  await checkShare({ directory, chainId, identifier: identifierIn(current, config), group }, frost);
  if (await readNextKey(directory, chainId)) await checkChain(current, config, nextKeyId(chainId), home);
}

/**
 * Gives the cosigner a new configuration, without the chains that it refuses. A mistake in the file must not end
 * a running chain, so some stay as they are.
 */

import { refused } from '@quorumsign/base';
import type { SharedChain } from '@quorumsign/core';
import type { BadChains, NodeEndpoint } from '@quorumsign/home';
import type { CosignerConfig } from '../cosigner/config.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { LookAhead } from '../readings/evidence.js';

/** Tries again without each chain that the cosigner refuses. A refused try has changed nothing. */
export async function takeOver(
  cosigner: Cosigner,
  next: CosignerConfig,
  added: { readonly epoch: string | undefined; readonly chains: readonly SharedChain[] },
  options: Omit<KeptChainsOptions, 'wanted'>,
  look: LookAhead,
): Promise<{ changes: string[]; kept: KeptChains; taken: CosignerConfig }> {
  if (added.epoch !== undefined && cosigner.epochStatus().epoch.name !== added.epoch) {
    const problem =
      'A new epoch began while the key shares were read, so nothing was changed. Run quorumsign config reload again';
    throw refused(problem);
  }
  const { bad } = options;
  const kept = keptChains({ ...options, wanted: next.chains });
  const taken = {
    ...next,
    chains: [...bad.without(next).chains, ...kept.kept],
    unserved: bad.all.map(({ chainId }) => chainId),
  };
  const blamed: string[] = [];
  try {
    const good = added.chains.filter(({ chainId }) => !bad.has(chainId));
    const reloading = cosigner.reload(taken, good, (chainId) => blamed.push(chainId));
    // The core has the new chains at once. No `await` may come between, or a request could be first.
    look.show();
    return { changes: await reloading, kept, taken };
  } catch (error) {
    const [chainId] = blamed;
    if (chainId === undefined || kept.kept.some((each) => each.chainId === chainId)) throw error;
    bad.add(chainId, error);
    return await takeOver(cosigner, next, added, options, look);
  }
}

type Chain = CosignerConfig['chains'][number];

export interface KeptChains {
  /** With the settings that they have. */
  readonly kept: readonly Chain[];
  /** Those of them that the file does not have any more. */
  readonly missing: readonly string[];
}

export interface KeptChainsOptions {
  readonly running: readonly Chain[];
  /** The valid entries of the file. */
  readonly wanted: readonly Chain[];
  /** The ids of the chains, running or new, that wait for a key. */
  readonly keyless: readonly string[];
  /** Gets the entries that want a node of a chain that is kept. */
  readonly bad: BadChains;
  /** Bad entries that were there beside all running chains, so that none is one of those, mistyped. */
  readonly knownBad: readonly string[];
}

function keptChains(options: KeptChainsOptions): KeptChains {
  const { running, wanted, keyless, bad, knownBad } = options;
  const isIn = (chains: readonly Chain[], id: string): boolean => chains.some(({ chainId }) => chainId === id);
  const mayBeMistyped = bad.all.some(({ chainId }) => !isIn(running, chainId) && !knownBad.includes(chainId));
  // With `key: generate`, an entry with a mistyped id is valid. Only its nodes give it away.
  const claimed = wanted.flatMap(({ chainId, nodes }) =>
    keyless.includes(chainId) && !isIn(running, chainId) ? nodes.map(addressOf) : [],
  );
  const isClaimed = ({ chainId, nodes }: Chain): boolean =>
    !keyless.includes(chainId) && nodes.some((node) => claimed.includes(addressOf(node)));
  const missing = running
    .filter((chain) => mayBeMistyped || isClaimed(chain))
    .flatMap(({ chainId }) => (!bad.has(chainId) && !isIn(wanted, chainId) ? chainId : []));
  const kept = running.filter(({ chainId }) => bad.has(chainId) || missing.includes(chainId));
  const owners = new Map(kept.flatMap(({ chainId, nodes }) => nodes.map((node) => [addressOf(node), chainId])));
  for (const { chainId, nodes } of wanted) {
    const taken = nodes.map(addressOf).find((address) => owners.has(address));
    if (taken === undefined || bad.has(chainId)) continue;
    const owner = owners.get(taken) ?? '';
    const remedy = missing.includes(owner)
      ? `. Check the id ${chainId}. If it is right, remove ${owner} in a reload of its own first`
      : '';
    const problem = `${taken} is a node of ${owner}. Give each node to one chain${remedy}`;
    bad.add(chainId, refused(problem));
    return keptChains(options);
  }
  return { kept, missing };
}

function addressOf(node: NodeEndpoint): string {
  return node.kind === 'dial' ? node.address : node.listen;
}

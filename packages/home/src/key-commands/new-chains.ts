/** Checks that a cluster can take more chains, before any share of theirs is made. */

import { usageError } from '@quorumsign/base';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { nodeAddressProblem } from '../config/node-entry.js';
import { CHAINS_MAX } from '../config/ranges.js';
import { type Config, chainIdText, NODES_MAX, typedNameProblem } from '../config/schema.js';
import type { ConfiguredHome } from '../context.js';
import { addressIn } from '../keystore/disk-shares.js';
import { readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { assertNotLeftBehind } from '../shares-in-use/keys-aside.js';

export interface WantedChain {
  readonly chainId: string;
  /** The addresses of its nodes. */
  readonly node: readonly string[];
}

export interface ExistingChains {
  readonly home: string;
  readonly config: Config;
  /** The shares of the current epoch. */
  readonly directory: string;
  /** The ids of the keys that are there. */
  readonly onDisk: readonly string[];
}

/** @param isRescued - its entry may be there already. @throws Problem `USAGE` */
export function assertNewChain(
  { chainId, node: nodes }: WantedChain,
  { home, config, directory, onDisk }: ExistingChains,
  isRescued: boolean,
): void {
  if (!chainIdText.safeParse(chainId).success) throw usageError('--chain-id is missing: the id of the new chain');
  const mistyped = isRescued ? undefined : typedNameProblem(chainId);
  if (mistyped !== undefined) throw usageError(`--chain-id: ${mistyped}`);
  if (!isRescued && config.chains.some((chain) => chain.chainId === chainId))
    throw usageError(`--chain-id: ${home} has the chain ${chainId} already`);
  // The operator would copy the new files over the old ones.
  if (onDisk.includes(chainId))
    throw usageError(
      `${directory} has a key share of ${chainId} already, and the new files would replace it. To sign with that key, add the chain to quorumsign.yaml. To replace it, do that too, and run quorumsign keys next`,
    );
  if (nodes.length > NODES_MAX) throw usageError(`The entry has ${nodes.length} nodes, and can have ${NODES_MAX}`);
  const problem = nodes.map((address) => nodeAddressProblem(address)).find((each) => each !== undefined);
  if (problem !== undefined) throw usageError(`nodes: ${problem}`);
}

/**
 * A chain without an entry counts while it has shares, because every refresh passes them on.
 *
 * @throws Problem `USAGE`
 */
export function assertRoom(wanted: readonly WantedChain[], { config, onDisk }: ExistingChains): void {
  const idsOf = (chains: readonly { readonly chainId: string }[]) => chains.map(({ chainId }) => chainId);
  const all = new Set([...idsOf(config.chains), ...idsOf(wanted), ...onDisk.map(chainOfKeyId)]);
  if (all.size > CHAINS_MAX)
    throw usageError(
      `this cluster would have the keys of ${all.size} chains, and can have ${CHAINS_MAX}. Remove a chain for good (docs/chains.md), or make another cluster`,
    );
}

/** @throws Problem `HOME` if the chain has a key that was left behind */
export async function assertNoOldKey({ home, config }: ConfiguredHome, chainId: string): Promise<void> {
  // The chain only seems to have no key. A second one would be another validator.
  const current = await readCurrentEpoch(home, config);
  if (current !== undefined && (await addressIn(current.directory, chainId)) === undefined)
    await assertNotLeftBehind(current.directory, chainId);
}

/** A chain's status, as it is after a watch has shown some blocks. */

import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { judged } from '../../../test/support/judged-status.mjs';
import type { Inclusion } from '../src/chain-watch/chain-watch.js';
import { BlockTally } from '../src/health/block-tally.js';
import { ownChain } from '../src/status/own-status.js';
import type { ChainJson, StatusJson } from '../src/status/status-schema.js';
import { PUBLIC_KEY, sampleStatus } from './status/sample-status.js';
import { CHAIN, NAMES } from './watched-cluster.js';

export const RPC = 'http://rpc:26657';

const VERDICTS: Record<string, Inclusion> = { s: 'signed', n: 'nil', m: 'missed', o: 'outside' };

export const STANDBY = { cause: 'standby', text: 'the cluster stands by' } as const;

export const PLAIN: ChainJson = ownChain({
  chainId: CHAIN,
  publicKey: PUBLIC_KEY,
  mark: { height: 100n, round: 0, step: 'precommit' },
  nonces: 9,
  nodes: [{ address: 'tcp://node:1', connected: true }],
});
export const UNSIGNED = { height: null, round: null, step: null };

/** Blocks from height 101 on. A capital letter is an old block, and a space a height without a verdict. */
export function watching(letters: string) {
  const watch: ManualChainWatch = new ManualChainWatch({ block: (...event) => tally.block(...event) });
  const tally = new BlockTally(watch);
  watch.showEndpoint(CHAIN, { name: RPC, state: 'live', height: BigInt(101 + letters.length) });
  for (const [at, letter] of [...letters].entries()) {
    const inclusion = VERDICTS[letter.toLowerCase()];
    if (inclusion !== undefined) watch.showBlock(CHAIN, BigInt(101 + at), inclusion, letter !== letter.toLowerCase());
  }
  const chain = (more: Partial<ChainJson> = {}): ChainJson => ({ ...PLAIN, onChain: tally.onChain(CHAIN), ...more });
  return { watch, chain };
}

export function statusOf(cosigner: string, chain: ChainJson): StatusJson {
  const peers = NAMES.filter((name) => name !== cosigner).map((name) => ({ name, connected: true, rttMs: 1 }));
  return judged(sampleStatus({ cosigner, peers, chains: [chain] }));
}

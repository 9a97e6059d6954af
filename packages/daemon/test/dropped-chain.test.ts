/** A reload can take a chain, or its endpoints, out of the watch, and a later one can bring it back. */

import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { expect, it, vi } from 'vitest';
import { BlockTally } from '../src/health/block-tally.js';
import { Evidence } from '../src/readings/evidence.js';

const CHAIN = 'hub-4';

function setUp() {
  const watch: ManualChainWatch = new ManualChainWatch({
    block: (...event) => tally.block(...event),
    changed: (chainId) => changed(chainId),
  });
  const heightsSeen = vi.fn();
  const evidence = new Evidence({ heightsSeen, precommitSeen: () => {} }, watch);
  const tally = new BlockTally(watch);
  const changed = (chainId: string): void => {
    for (const listener of [evidence, tally]) listener.changed?.(chainId);
  };
  return {
    watch,
    evidence,
    tally,
    show: (state: 'live' | 'stale', height: bigint) => watch.showEndpoint(CHAIN, { name: 'rpc', state, height }),
    coverage: () => heightsSeen.mock.lastCall?.[1].coverage,
    // As `RpcWatch.set` does it.
    drop: () => {
      watch.set([]);
      changed(CHAIN);
    },
  };
}

it('a chain that comes back has none of its old blocks', () => {
  const { watch, tally, show, drop } = setUp();
  for (const height of [1n, 2n, 3n]) watch.showBlock(CHAIN, height, 'missed');
  show('live', 4n);
  expect(tally.onChain(CHAIN)).toMatchObject({ missedInARow: 3, counts: { missed: 3 } });
  drop();
  watch.showBlock(CHAIN, 500n, 'missed');
  expect(tally.onChain(CHAIN)).toMatchObject({ missedInARow: 1, counts: { missed: 1 } });
});

it('a chain that was halted when it lost its endpoints does not count as read from height 0', () => {
  const { show, drop, coverage } = setUp();
  show('stale', 100n);
  expect(coverage().unreadBelow).toContain(0n);
  drop();
  expect(coverage()).toEqual({ unreadBelow: [], tip: undefined, hasSilent: false });
});

it('a search ends with its chain, and covers nothing when the chain comes back', async () => {
  const { watch, evidence, show, drop, coverage } = setUp();
  const unsigned = { height: 90n, timeMs: 0, isCanonical: true, isSigned: false };
  const readCommit = vi.spyOn(watch, 'readCommit').mockResolvedValue(unsigned);
  show('live', 100n);
  evidence.lookBack(CHAIN, 90n);
  drop();
  show('live', 110n);
  await new Promise(setImmediate);
  expect(readCommit).toHaveBeenCalledOnce();
  expect(coverage().unreadBelow).toEqual([109n]);
});

// One cluster signs for two chains of real nodes at once. One has blocks of 2 s, and a change of
// epoch may cost no height there. The other has short blocks, and a change may cost two.

import { Periods } from '../support/chain/periods.mjs';
import { dialled, FIRST, listenForSigner, onNet, WARM_UP_MS_MAX } from '../support/chain/served-row.mjs';

const SLOW = { commit: '2s', missedMax: 0 };
const FAST = { commit: '200ms', missedMax: 2 };

/**
 * Calls `use({ cluster, nets, periods })` when both chains are at height `FIRST`.
 *
 * @param options `prepare(cluster)`: before any cosigner starts; `further`: more chain ids, each with
 *   the addresses of its nodes
 */
export function onTwoChains({ program, keep, prepare = (_cluster) => {}, further = [] }, use) {
  return onNet({ program, keep, commit: SLOW.commit }, (slow, adopt) =>
    onNet({ program, keep, commit: FAST.commit }, async (fast) => {
      // The node's default. To look for news every 10 ms costs CPU, and only short blocks need it.
      for (const at of slow.nodes) slow.configure(at, { 'consensus.peer_gossip_sleep_duration': '100ms' });
      const cluster = adopt(await dialled('tcp')(slow));
      prepare(cluster);
      await cluster.startAll();
      await cluster.addChain(fast.chainId, listenForSigner(fast), fast.keyFile);
      for (const [chainId, addresses] of further) await cluster.addChain(chainId, addresses);
      for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
      for (const net of [slow, fast]) {
        net.startWithOneThread();
        await net.untilHeight(FIRST, WARM_UP_MS_MAX);
      }
      const periods = new Periods([
        { ...SLOW, net: slow },
        { ...FAST, net: fast },
      ]);
      return use({ cluster, nets: [slow, fast], periods });
    }),
  );
}

// The shares of a 2-of-3 cluster are refreshed every 20 seconds, with the commands that an operator
// types. The cluster signs for two chains of real nodes, and one of test nodes that measures the pause.
// The ten real nodes share the machine, so more test chains would fill two CPUs in each refresh.

import { sleep } from '../support/cluster.mjs';
import { Load } from '../support/load.mjs';
import { prepareRefresh } from '../support/members.mjs';
import { onTwoChains } from './two-chains.mjs';

const EVERY_MS = 20_000;

export async function refreshed({ program, keep, refreshes }) {
  const load = new Load(['one'], { paceMs: 50, paceBetweenMs: 1000 });
  try {
    return await onTwoChains({ program, keep, further: await load.listen() }, async ({ cluster, periods }) => {
      load.vote();
      const startMs = performance.now();
      for (let done = 1; done <= refreshes; done++) {
        await periods.begin(`refresh ${done}`);
        // The test chain's fast pace fills the CPUs beside the commands, so it begins with the last of them.
        await load.measure(cluster, await prepareRefresh(cluster));
        await sleep(Math.max(0, startMs + done * EVERY_MS - performance.now()));
      }
      await load.stop();
      return periods.outcome(load.report());
    });
  } finally {
    await load.stop();
  }
}

// Runs scenarios while a real CometBFT network of four validators goes on. Our cluster signs for
// one of them.

import { readFileSync } from 'node:fs';
import { Chain, ChainWitness, runScenario } from 'quorumsign-chaos';
import { SENTRIES } from '../interop/net.mjs';
import { install } from '../interop/nodes.mjs';
import { dialled, onChain } from '../interop/served-row.mjs';
import { sleep } from '../support/patience.mjs';
import { Machines } from './machines.mjs';

/**
 * @param options `commit`: pause between two blocks (timeout_commit); `rounds`; `random`
 * @returns the outcomes and the number of heights, or the reason why there is no chain
 */
export async function runOnChain(scenarios, { commit, rounds, random, told }) {
  const { program, reason } = install('CometBFT 0.38.25');
  if (program === undefined) return { reason };
  return onChain({ program, commit, connect: dialled('tcp') }, async (net, cluster) => {
    const machines = new Machines({ cluster, threshold: 2, random, sentries: SENTRIES.length });
    const { address } = JSON.parse(readFileSync(net.keyFile, 'utf8'));
    const chain = new Chain(net.rpcUrl(), address);
    const witness = new ChainWitness({ chain, nowMs: () => performance.now(), sleep });
    const outcomes = [];
    for (const scenario of scenarios) {
      const startMs = performance.now();
      const count = typeof rounds === 'function' ? rounds(scenario) : rounds;
      const outcome = await runScenario(scenario, { target: machines, witness, rounds: count, random, sleep });
      outcomes.push({ ...outcome, seconds: (performance.now() - startMs) / 1000 });
      told(outcomes.at(-1));
    }
    return { outcomes, heights: witness.heights, ended: net.ended };
  });
}

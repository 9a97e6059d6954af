/**
 * Metrics of what the chain shows, read from the status at each scrape. Every cosigner with `rpc`
 * reports the same blocks, so a query takes the highest value of a validator, and never the sum.
 */

import { Counter, Gauge, type Registry } from 'prom-client';
import { INCLUSIONS } from './on-chain.js';
import { type ConsoleStatus, validatorAddress } from './status.js';
import { createValidatorMetrics } from './validator-metrics.js';

const PAUSE_CAUSES = ['second-signer', 'standby', 'operator', 'recovery', 'wrong-key'];

export function createChainMetrics(registry: Registry): (status: ConsoleStatus) => void {
  const options = (name: string, help: string, ...more: string[]) => ({
    name,
    help,
    labelNames: ['chain', 'validator', ...more],
    registers: [registry],
  });
  const blocks = new Counter(
    options('quorumsign_blocks_total', 'Blocks since the start, by what their commit says of the validator', 'verdict'),
  );
  const proposed = new Counter(
    options('quorumsign_proposals_total', 'Proposals of the cluster since the start, by how far they got', 'stage'),
  );
  const missed = new Gauge(options('quorumsign_blocks_missed_in_a_row', 'Newest blocks that all lack the vote'));
  const active = new Gauge(options('quorumsign_in_active_set', '1 while the validator is in the active set'));
  const live = new Gauge(options('quorumsign_rpc_live', '1 while the RPC endpoint shows new blocks', 'endpoint'));
  const height = new Gauge(options('quorumsign_rpc_height', 'Newest block of the RPC endpoint', 'endpoint'));
  const paused = new Gauge(options('quorumsign_paused', '1 while the chain waits for quorumsign resume', 'cause'));
  const halted = new Gauge(options('quorumsign_chain_halted', '1 while endpoints answer, and none has new blocks'));
  const withOthers = new Gauge(
    options('quorumsign_blocks_missed_with_others', 'Misses in the last 100 blocks that many other validators share'),
  );
  const priorities = new Gauge(options('quorumsign_chain_priority', 'Priority of the chain: -1 low, 0 normal, 1 high'));
  const setValidators = createValidatorMetrics(registry);
  return (status) => {
    setValidators(status);
    for (const each of [blocks, proposed, missed, active, live, height, paused, halted, withOthers, priorities])
      each.reset();
    for (const { chainId, publicKey, pause, onChain, proposals, priority } of status.chains) {
      if (publicKey === undefined) continue;
      const labels = { chain: chainId, validator: validatorAddress(publicKey) };
      priorities.set(labels, Number(priority === 'high') - Number(priority === 'low'));
      for (const cause of PAUSE_CAUSES) paused.set({ ...labels, cause }, Number(cause === pause?.cause));
      for (const stage of ['asked', 'signed', 'committed'] as const) {
        const count = proposals?.[stage];
        if (typeof count === 'number') proposed.inc({ ...labels, stage }, count);
      }
      if (onChain === undefined) continue;
      for (const verdict of INCLUSIONS) blocks.inc({ ...labels, verdict }, onChain.counts[verdict]);
      missed.set(labels, onChain.missedInARow);
      halted.set(labels, Number(onChain.halt !== undefined));
      if (onChain.missedWithOthers !== undefined) withOthers.set(labels, onChain.missedWithOthers);
      if (onChain.active !== null) active.set(labels, Number(onChain.active));
      for (const each of onChain.endpoints) {
        live.set({ ...labels, endpoint: each.name }, Number(each.state === 'live'));
        if (each.height !== null) height.set({ ...labels, endpoint: each.name }, Number(each.height));
      }
    }
  };
}

// One row, inside its namespaces: a new chain, a new cluster, and one round of a scenario. So no cooldown
// or verdict of an earlier row helps or harms it. It takes its order as JSON, and writes `result.json`.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChainWitness, runScenario, verdictOf } from '@quorumsign/testkit/chaos';
import { conflicts } from '../../support/chain/outcome.mjs';
import { sleep } from '../../support/patience.mjs';
import { RelayProcess } from '../../support/relay.mjs';
import { useTestBuild } from '../machines.mjs';
import { createChain } from './chain.mjs';
import { Hosts, NODES } from './hosts.mjs';
import { needsPatch } from './rows.mjs';
import { SIGNERS } from './signers.mjs';
import { strikeOften, verdictOfStrikes } from './strikes.mjs';
import { SickTarget } from './target.mjs';

/** The leader names a mute follower after three calls that it has missed. */
const MUTE_NAMED_MS = 20_000;

// The runner was interrupted, or is gone.
process.stdin.resume().once('end', () => process.exit(1));

const { row, signer, names, threshold, setUp, programs, directory } = JSON.parse(process.argv[2]);
const hosts = new Hosts(names, programs.tools);
await hosts.start([row.fault, row.also?.fault].includes('slow-disk'));
const { hasRelay, sentries, blockMs } = setUp;
const host = hosts.address(NODES);
const nodes = [1234, 1235].slice(0, sentries).map((port) => `tcp://${hasRelay ? '127.0.0.1' : host}:${port}`);
const { net, chain, start } = await createChain(programs.node, nodes, hosts.disk(NODES), blockMs);
const relay = hasRelay
  ? await RelayProcess.create({ home: join(net.directory, 'relay'), chainId: net.chainId, node: nodes[0], host })
  : undefined;
const cluster = new SIGNERS[signer]({ hosts, program: programs.signer, threshold });
await cluster.split(net, relay === undefined ? nodes : [relay.address]);
await relay?.serve(cluster, threshold);
// Only Quorumsign spreads its nodes over the cosigners.
const servingMin = signer === 'quorumsign' ? sentries : 1;
const struck = [];
const target = new SickTarget({ cluster, net, chain, relay, sentries, servingMin });
const witness = new ChainWitness({ chain, countsNil: true, nowMs: () => performance.now(), sleep });
const result = await play().catch(async (error) => {
  console.log(error);
  // The blocks up to the error are still worth seeing.
  if (target.victims.length > 0) await Promise.race([witness.begin(), sleep(5000)]);
  return { verdict: 'failed', problem: error.message };
});
const { victims, looks, wasBusy } = target;
writeFileSync(
  join(directory, 'result.json'),
  JSON.stringify({ ...result, victims, looks, wasBusy, blocks: row.strikes ? struck : witness.blocks() }),
);
process.exit(0);

async function play() {
  for (const name of names) {
    if (needsPatch(row)) useTestBuild(cluster, name, { patches: ['no-answers'] });
    cluster.start(name);
  }
  // A node ends if no signer dials it in its first seconds.
  await target.untilStarted();
  start();
  await target.arrange(row.isLeadApart);
  if (row.strikes !== undefined) {
    const sinceMs = performance.now();
    const found = await strikeOften(row, { target, cluster, chain, relay, blockMs }, struck);
    found.doubled.push(...conflicts(net));
    const meanBlockMs = Math.round((performance.now() - sinceMs) / struck.length);
    return { ...found, meanBlockMs, verdict: verdictOfStrikes(row, { ...found, blocks: struck }) };
  }
  const outcome = await runScenario(row, {
    target,
    witness,
    rounds: 1,
    random: Math.random,
    sleep: (ms) => target.watch(ms),
  });
  const doubled = [...outcome.doubled, ...conflicts(net)];
  const verdict = verdictOf({ ...outcome, doubled });
  const isNamed = target.looks.some(({ sick }) => sick.includes(`${target.victims[0]?.split(' ')[0]}: mute`));
  if (row.name === 'no-answers-follower' && row.forMs >= MUTE_NAMED_MS && !isNamed)
    return { verdict: 'failed', problem: 'no status has named the mute follower', cost: outcome.costs[0], doubled };
  return { verdict: verdict === 'passed' && row.mayMiss ? 'exempt' : verdict, cost: outcome.costs[0], doubled };
}

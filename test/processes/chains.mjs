// Twenty nodes on five chains ask one 2-of-3 cluster for votes without a pause. Four of the chains
// are added while the cluster runs, with `keys generate` and `config reload`. The four nodes of a
// chain ask for the same vote at once, each with its own timestamp. All must get the same
// signature. `--seconds S`, default 20. Exit code 0 only if everything verified, and nothing was
// signed twice, missed or refused.

import { percentile } from '../support/checker.mjs';
import { Cluster } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { check, checkNone, suite } from '../support/suite.mjs';
import { blockOf, testNode } from '../support/validator.mjs';

const { flags } = suite({ parts: ['twenty nodes on five chains get their votes'], flags: { seconds: 20 } });
const NODES_PER_CHAIN = 4;
const CHAINS = ['one', 'two', 'three', 'four', 'five'];

const chains = [];
for (const chainId of CHAINS) {
  const nodes = [];
  for (let i = 0; i < NODES_PER_CHAIN; i++) {
    const node = stopAtEnd(testNode(chainId));
    await node.start();
    nodes.push(node);
  }
  chains.push({ chainId, nodes, checker: new ContestingChecker(), votes: 0, refused: [], differing: 0, latencies: [] });
}
const addressesOf = ({ nodes }) => nodes.map((node) => node.address);
const cluster = stopAtEnd(await Cluster.create({ chainId: CHAINS[0], nodes: addressesOf(chains[0]) }));
await cluster.startAll();
for (const chain of chains.slice(1)) await cluster.addChain(chain.chainId, addressesOf(chain));
for (const name of cluster.names) {
  const reloaded = cluster.run(name, 'config', 'reload');
  if (reloaded.status !== 0) throw new Error(`config reload failed: ${reloaded.stderr}`);
  if (name === cluster.names[0]) console.log(reloaded.stdout.trim());
}
const again = cluster.run(cluster.names[0], 'config', 'reload');
check('a second reload changes nothing', again.status === 0 && again.stdout.includes('nothing has changed'));
await Promise.all(chains.flatMap(({ nodes }) => nodes.map((node) => node.getPublicKey())));

const startMs = performance.now();
const endMs = startMs + flags.seconds * 1000;
await Promise.all(chains.map((chain) => voteUntil(chain, endMs)));
const elapsed = (performance.now() - startMs) / 1000;
for (const { checker, nodes } of chains) await checker.contest(nodes, 'the load');
const votes = chains.reduce((sum, chain) => sum + chain.votes, 0);
const answers = chains.reduce((sum, { checker }) => sum + checker.signatures, 0);
console.log(
  `${chains.length} chains, ${chains.length * NODES_PER_CHAIN} nodes, ${elapsed.toFixed(0)} s: ${votes} votes, ${answers} answers, ${(votes / elapsed).toFixed(0)} votes/s, ${(answers / elapsed).toFixed(0)} answers/s`,
);
for (const { chainId, checker, refused, differing, latencies } of chains) {
  const [p50, p99] = [percentile(latencies, 0.5), percentile(latencies, 0.99)];
  console.log(
    `  ${chainId.padEnd(6)} p50 ${p50.toFixed(1)} ms  p99 ${p99.toFixed(1)} ms  ${checker.signatures} answers, ${checker.summary()}`,
  );
  checkNone(`${chainId}: none refused`, refused);
  checkNone(`${chainId}: none doubled`, checker.problems());
  check(`${chainId}: all nodes got the same signature`, differing === 0 && checker.resigned === 0);
  check(`${chainId}: signed`, checker.signatures > 0);
}
const status = JSON.parse(cluster.run(cluster.names[1], 'status', '-o', 'json').stdout);
check('status names every chain', status.chains.map(({ chainId }) => chainId).join() === CHAINS.join());

async function voteUntil(chain, endMs) {
  for (let height = 1n; performance.now() < endMs; height++) {
    const block = blockOf(`${chain.chainId} ${height}`);
    const asked = chain.nodes.map(async (node, at) => {
      const startMs = performance.now();
      const timestamp = { seconds: 1_700_000_000n + height, nanos: at };
      const answer = await node.signVote({ type: 'prevote', height, round: 0, blockId: block, timestamp });
      chain.latencies.push(performance.now() - startMs);
      if (answer.kind !== 'signed') {
        chain.refused.push(`${height}: ${answer.description}`);
        return undefined;
      }
      const { signature } = answer;
      const seen = { height, round: 0, step: 'prevote', block: Buffer.from(block.hash).toString('hex'), signature };
      chain.checker.add(seen);
      return Buffer.from(signature).toString('hex');
    });
    const signatures = new Set(await Promise.all(asked));
    if (signatures.size !== 1) chain.differing++;
    chain.votes++;
    if (height === 1n) await chain.checker.contest(chain.nodes, 'the reload');
  }
}

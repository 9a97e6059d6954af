// Twenty nodes on five chains ask one 2-of-3 cluster for votes without a pause. Four of the chains
// are added while the cluster runs, with `keys generate` and `config reload`. The four nodes of a
// chain ask for the same vote at once, each with its own timestamp. All must get the same timestamp.
// They get the same signature too, unless a late share has made the leader ask a second set of signers.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { signingCluster, testChain } from '../support/fixture.mjs';
import { suite } from '../support/suite.mjs';
import { blockOf } from '../support/validator.mjs';

const LOAD_MS = 20_000;
const CHAINS = ['one', 'two', 'three', 'four', 'five'];

suite({ parts: ['twenty nodes on five chains get their votes'] });
const { cluster, ...first } = await signingCluster({ chainId: CHAINS[0], sentries: 4 });
const added = await Promise.all(CHAINS.slice(1).map((chainId) => testChain({ chainId, sentries: 4 })));
for (const { chainId, nodes } of added) await cluster.addChain(chainId, nodes);
for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
match(await cluster.must('alpha', 'config', 'reload'), /nothing has changed/);
await Promise.all([first, ...added].flatMap(({ validator }) => validator.nodes.map((node) => node.getPublicKey())));
const endMs = performance.now() + LOAD_MS;
await Promise.all([first, ...added].map(voteToTheEnd));
const { chains } = JSON.parse(await cluster.must('beta', 'status', '-o', 'json'));
const served = chains.map(({ chainId }) => chainId);
deepEqual(served, CHAINS);

async function voteToTheEnd({ chainId, validator, checker, contest }) {
  let signedAgain = 0;
  for (let height = 1n; performance.now() < endMs; height++) {
    const blockId = blockOf(`${chainId} ${height}`);
    const asked = validator.nodes.map(async (node, at) => {
      const timestamp = { seconds: 1_700_000_000n + height, nanos: at };
      const { kind, description, signature, ...answer } = await node.signVote({
        type: 'prevote',
        height,
        round: 0,
        blockId,
        timestamp,
      });
      equal(kind, 'signed', `${chainId} refuses height ${height}: ${description}`);
      checker.add({ height, round: 0, step: 'prevote', block: blockId.hash.toHex(), signature });
      return { signature: signature.toHex(), nanos: answer.timestamp.nanos };
    });
    const answers = await Promise.all(asked);
    const count = (key) => new Set(answers.map((each) => each[key])).size;
    equal(count('nanos'), 1, `the nodes of ${chainId} got different timestamps at ${height}`);
    signedAgain += count('signature') - 1;
    if (height === 1n) await contest('the reload');
  }
  await contest('the load');
  const hedges = await hedgesOf(chainId);
  ok(signedAgain <= hedges, `${chainId} has ${signedAgain} further signatures, and only ${hedges} second sets`);
}

async function hedgesOf(chainId) {
  let sum = 0;
  for (const port of cluster.httpPorts.values()) {
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    sum += Number(new RegExp(`^quorumsign_hedges_total\\{.*"${chainId}".* (\\d+)$`, 'm').exec(metrics)[1]);
  }
  return sum;
}

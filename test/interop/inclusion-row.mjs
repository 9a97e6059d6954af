// What the cosigners say of each height must be what the chain has. The validator signs, misses
// heights without its cosigners and without its node, votes nil, and leaves the active set. The
// chain is read a second time here, from another node and with none of the product's code.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { SENTRIES } from '../support/chain/net.mjs';
import { clusterFor, FIRST, onNet, WARM_UP_MS_MAX } from '../support/chain/served-row.mjs';

const [NODE, UNUSED_NODE] = SENTRIES;
const ENDPOINTS = [1, 2];
const JUDGE = 3;
/** By `block_id_flag`. */
const LETTERS = { 1: 'm', 2: 's', 3: 'n' };
const INCLUSIONS = { s: 'signed', n: 'nil', m: 'missed', o: 'outside' };
const DOWN_HEIGHTS = 3;
const HEIGHTS_MAX = 30;

/** @param options `canLeave`: the application takes `val=` transactions */
export function inclusion({ program, keep, canLeave }) {
  return onNet({ program, commit: '1s', keep }, async (net, adopt) => {
    const cluster = adopt(await createCluster(net));
    await cluster.startAll();
    await net.start(net.nodes.filter((at) => at !== UNUSED_NODE));
    await net.untilHeight(FIRST, WARM_UP_MS_MAX);
    const signed = await untilLetter(net, 's');
    console.log(`   the page of alpha: http://127.0.0.1:${cluster.httpPorts.get('alpha')}/`);

    await Promise.all(cluster.names.map((name) => cluster.kill(name)));
    const unsigned = (await net.height()) + 2;
    await pass(net, DOWN_HEIGHTS + 1);
    const restarted = await net.height();
    await cluster.startAll();
    await untilLetter(net, 's');

    await net.end(`node${NODE}`);
    const down = (await net.height()) + 2;
    await pass(net, DOWN_HEIGHTS);
    // A node that waits neither for the proposal nor for the last prevote precommits nil.
    const hasty = { 'consensus.timeout_propose': '1ms', 'consensus.timeout_prevote': '1ms' };
    net.configure(NODE, { ...hasty, 'consensus.timeout_commit': '300ms' });
    await net.start([NODE]);
    const nil = await untilLetter(net, 'n');
    const outside = canLeave ? await leave(net) : undefined;

    const last = await net.height();
    const chain = await compare(net, cluster, last, restarted);
    console.log(`   heights 1 to ${last}: ${chain}`);
    ok(/m{2,}.*s.*m{2,}/.test(chain), 'both outages must have cost heights');
    match(await cluster.must('gamma', 'status'), /\d+ missed .* As (alpha|beta) sees it/);
    await expectExplained(cluster, 'gamma', signed, /^in the commit, (signed by this cluster|but no history)/);
    await expectExplained(cluster, 'beta', unsigned, /the cluster was down|no node asked/);
    // A node that catches up may ask for heights that are long decided.
    await expectExplained(cluster, 'alpha', down, /not in the commit/);
    await expectExplained(cluster, 'beta', nil, /^in the commit, for nil, signed by this cluster in/);
    if (outside !== undefined)
      await expectExplained(cluster, 'alpha', outside, /^the cluster's key was not in the active set/);
    await expectExplained(cluster, 'alpha', last + 1000, /^not known.*has no commit of height/);
    await explainOld(net, cluster, chain);
    const missed = [...chain].filter((letter) => letter === 'm').length;
    return { problems: net.ended, heights: last, missed };
  });
}

/** Gamma has no endpoints, and must show what the others see. */
async function createCluster(net) {
  const address = net.signerAddress(NODE, 'tcp');
  net.setSigner(NODE, address);
  const more = ENDPOINTS.flatMap((at) => ['--rpc', net.rpcUrl(at)]);
  const cluster = await clusterFor(net, { nodes: [address], more });
  cluster.configure(/^ +rpc: .*\n/m, '', ['gamma']);
  return cluster;
}

/** The second reading. A commit has its precommits in the order of the validator set. */
async function letterAt(net, height) {
  const { validators } = await net.rpc(`validators?height=${height}`, JUDGE);
  const index = validators.findIndex(({ address }) => address === net.address);
  const { block } = await net.rpc(`block?height=${height + 1}`, JUDGE);
  return index < 0 ? 'o' : LETTERS[block.last_commit.signatures[index].block_id_flag];
}

/** @returns the first height from now on that has this letter */
async function untilLetter(net, letter) {
  const first = (await net.height()) + 1;
  for (let height = first; height < first + HEIGHTS_MAX; height++) {
    await net.untilHeight(height + 2, WARM_UP_MS_MAX);
    if ((await letterAt(net, height)) === letter) return height;
  }
  throw new Error(`none of ${HEIGHTS_MAX} heights from ${first} on is ${INCLUSIONS[letter]}`);
}

async function pass(net, heights) {
  await net.untilHeight((await net.height()) + heights, WARM_UP_MS_MAX);
}

async function leave(net) {
  const { value } = JSON.parse(readFileSync(net.keyFile, 'utf8')).pub_key;
  const { code } = await net.rpc(`broadcast_tx_sync?tx=0x${Buffer.from(`val=ed25519!${value}!0`).toString('hex')}`);
  equal(code, 0);
  return untilLetter(net, 'o');
}

/** Compares the strips and the counters with the chain. @returns its letters from height 1 to `last` */
async function compare(net, cluster, last, restarted) {
  let chain = '';
  for (const name of ['alpha', 'beta']) {
    let onChain;
    await cluster.until(async () => {
      onChain = (await cluster.status(name))?.chains[0].onChain;
      return Number(onChain?.height) >= last;
    }, `${name} to have a verdict on height ${last}`);
    const height = Number(onChain.height);
    await net.untilHeight(height + 2, WARM_UP_MS_MAX);
    while (chain.length < height) chain += await letterAt(net, chain.length + 1);
    const known = chain.slice(0, height);
    equal(onChain.blocks, known.slice(-onChain.blocks.length), `the blocks of ${name}`);
    equal(onChain.active, !known.endsWith('o'));
    const counted = Object.values(onChain.counts).reduce((sum, count) => sum + count);
    ok(counted > 0 && counted <= height - restarted, `${name} has counted ${counted} blocks since its start`);
    ok(onChain.blocks.length > Math.min(counted, 99), `${name} has not read back into its outage`);
    const count = (letter) => known.slice(-counted).split(letter).length - 1;
    deepEqual(onChain.counts, Object.fromEntries(Object.entries(INCLUSIONS).map(([key, each]) => [each, count(key)])));
  }
  return chain.slice(0, last);
}

/** After a start, early heights are in nobody's memory. */
async function explainOld(net, cluster, chain) {
  await net.untilHeight(HEIGHTS_MAX, WARM_UP_MS_MAX);
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  await cluster.startAll();
  await cluster.until(async () => (await cluster.status('alpha'))?.chains[0].onChain.height, 'the first verdict');
  for (const height of [FIRST, chain.indexOf('mm', FIRST) + 1]) {
    const { inclusion: found } = await expectExplained(cluster, 'alpha', height, /in the commit/);
    equal(found, INCLUSIONS[chain[height - 1]]);
  }
}

async function expectExplained(cluster, name, height, words) {
  const { onChain } = JSON.parse(await cluster.must(name, 'explain', String(height), '-o', 'json'));
  console.log(`   ${name}, explain ${height}: ${onChain.text}`);
  match(onChain.text, words);
  return onChain;
}

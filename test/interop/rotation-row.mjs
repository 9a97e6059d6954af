// The validator replaces its consensus key twice, by transactions of the kvstore application
// (docs/keys.md). Each time the leader is killed in the last height of the
// old key: first after its prevote, then after its precommit. So a sentry asks for the key on a
// cosigner that it has asked nothing yet. No height may be missed.

import { equal, match } from 'node:assert/strict';
import { flawless, judge, totalOf } from '../support/chain/outcome.mjs';
import { dialled, eachServed, FIRST, onChain, WARM_UP_MS_MAX } from '../support/chain/served-row.mjs';

/** A change of the validators in a block counts so many heights later. */
const DELAY = 2;
const HEIGHTS_AFTER = 6;
const POLL_MS = 5;

/** @param hasRpc - false: the operator gives the height, which takes a command's start within one block */
export function rotation({ hasRpc, ...chain }) {
  const connect = async (net) => withNextKey(await dialled('tcp')(net), net, hasRpc);
  return onChain({ ...chain, connect, commit: hasRpc ? '1500ms' : '3s' }, async (net, cluster) => {
    const turns = [{ ...JSON.parse(await cluster.must('alpha', 'keys', 'show', '-o', 'json'))[0], from: FIRST }];
    for (const step of ['prevote', 'precommit']) turns.push(await rotate(net, cluster, turns.at(-1), step, hasRpc));
    const tip = await net.height();
    const outcomes = [];
    for (const [at, { address, from }] of turns.entries())
      outcomes.push(flawless(await judge(net, from, (turns[at + 1]?.from ?? tip) - 1, address), net));
    return totalOf(outcomes);
  });
}

/** Lets the cosigners make a next key. @returns the cluster */
export function withNextKey(cluster, net, hasRpc) {
  const rpc = hasRpc ? `    rpc: ["${net.rpcUrl(1)}"]\n` : '';
  cluster.configure(/^ {2}- chainId: .*\n/m, `$&    nextKey: generate\n${rpc}`);
  return cluster;
}

/** @returns the new key, with its first height */
async function rotate(net, cluster, old, step, hasRpc) {
  const chain = ['--chain-id', net.chainId];
  const next = JSON.parse(await cluster.must('beta', 'keys', 'next', ...chain, '-o', 'json'));
  const leader = await untilLeaderServes(cluster);
  const from = (await replace(net, old.publicKey, next.publicKey)) + DELAY;
  const [other] = cluster.names.filter((name) => name !== leader);
  const told = hasRpc ? undefined : cluster.must(other, 'keys', 'switch', ...chain, '--height', String(from));
  const isDue = ({ height, step: signed }) =>
    Number(height) >= from || (Number(height) === from - 1 && [step, 'precommit'].includes(signed));
  let at;
  await cluster.until(
    async () => {
      at = (await cluster.status(leader))?.chains[0];
      return at !== undefined && isDue(at);
    },
    `the ${step} of height ${from - 1}`,
    POLL_MS,
  );
  await cluster.kill(leader);
  console.log(`   ${next.address} from height ${from}; kill -9 of ${leader}, leader, after ${at.height}/${at.step}`);
  equal(Number(at.height), from - 1, 'the leader was killed too late to show anything');
  await told;
  await net.untilHeight(from + 1, WARM_UP_MS_MAX);
  cluster.start(leader);
  await net.untilHeight(from + HEIGHTS_AFTER, WARM_UP_MS_MAX);
  await cluster.untilReady(leader);
  for (const name of cluster.names) {
    equal((await cluster.status(name)).chains[0].rotation.fromHeight, String(from), name);
    await cluster.must(name, 'keys', 'remove', ...chain, '--address', old.address, '--yes');
  }
  match(cluster.log(other), new RegExp(`${next.address}.*switched to the next key`));
  return { ...next, from };
}

/** Makes a cosigner lead that serves one of the two sentries. */
async function untilLeaderServes(cluster) {
  let serving;
  await cluster.until(async () => {
    const statuses = await Promise.all(cluster.names.map((name) => cluster.status(name)));
    serving = statuses.find((status) => status?.chains[0].nodes.some(({ connected }) => connected))?.cosigner;
    return serving !== undefined && (await eachServed(cluster, serving));
  }, 'the sentries to have different signers');
  const leader = await cluster.untilLeader();
  const isServing = (await cluster.status(leader)).chains[0].nodes.some(({ connected }) => connected);
  if (isServing) return leader;
  await cluster.must(leader, 'leader', 'transfer', serving);
  await cluster.until(async () => (await cluster.leader()) === serving, `${serving} to lead`);
  return serving;
}

/** Sends both transactions right after a block, so that the next one has both. Returns its height. */
export async function replace(net, oldKey, nextKey) {
  await net.untilHeight((await net.height()) + 1, WARM_UP_MS_MAX);
  const heights = await Promise.all(
    [`${nextKey}!1`, `${oldKey}!0`].map(async (update) => {
      const tx = Buffer.from(`val=ed25519!${update}`).toString('hex');
      const answer = await fetch(`${net.rpcUrl()}/broadcast_tx_commit?tx=0x${tx}`);
      return Number((await answer.json()).result.height);
    }),
  );
  equal(heights[0], heights[1], 'the two transactions are in different blocks');
  return heights[0];
}

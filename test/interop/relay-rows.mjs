// Rows in which the validator has one node, and reaches it through a relay (docs/nodes.md#the-relay). No second
// sentry can hide a lost vote.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTestBuild } from '../chaos/machines.mjs';
import { SENTRIES } from '../support/chain/net.mjs';
import { judge, totalOf } from '../support/chain/outcome.mjs';
import { clusterFor, FIRST, onNet, WARM_UP_MS_MAX } from '../support/chain/served-row.mjs';
import { sleep } from '../support/cluster.mjs';
import { RelayProcess } from '../support/relay.mjs';
import { until } from '../support/until.mjs';
import { COMMIT, Move } from './move.mjs';
import { replace, withNextKey } from './rotation-row.mjs';
import { resume, standBy } from './standby-rows.mjs';

const [NODE, OTHER_NODE] = SENTRIES;

/** The cosigner that the relay asks is frozen. Then the node restarts. `check`: as for `served`. */
export function relayed({ check = undefined, ...chain }) {
  return onRelayedChain(chain, async ({ net, cluster, relay, move }) => {
    const { asks } = await relay.status();
    cluster.processes.get(asks).kill('SIGSTOP');
    await move.signedByUs(`${asks} is frozen`);
    cluster.processes.get(asks).kill('SIGCONT');
    await check?.(net, (await net.height()) - 1);
    const outcome = await move.outcome();
    await net.end(`node${NODE}`);
    net.launch(`node${NODE}`, net.program, 'start', '--home', net.home(NODE));
    await move.untilSigned();
    return outcome;
  });
}

/** The relay soon leaves one liar alone. So all three lie, each at every third height. */
export function relayedLiar(chain) {
  const prepare = (cluster) => {
    for (const name of cluster.names) useTestBuild(cluster, name, { patches: ['wrong-replies'] });
  };
  return onRelayedChain({ ...chain, prepare }, async ({ cluster, relay, move }) => {
    const lies = [/does not verify/, /signature is missing/, /was not asked for/, /another public key/, /it refused/];
    const isCaught = () => lies.every((lie) => lie.test(relay.log()));
    for (let turns = 0; turns < 15 && !isCaught(); turns++) await move.signedByUs('the cosigners lie by turns');
    ok(isCaught(), `not every kind of lie was told:\n${relay.log()}`);
    const rejected = (await relay.status()).cosigners.map(({ rejectedReplies }) => rejectedReplies);
    console.log(`   replies not passed on: ${rejected.join(', ')}`);
    const outcome = await move.outcome();
    match((await cluster.runBeside('alpha', 'status')).stdout, /through a relay/);
    await relay.stop();
    const isShown = async () => (await cluster.status('alpha'))?.findings.some(({ code }) => code === 'relay-away');
    await cluster.until(isShown, 'the finding relay-away');
    return outcome;
  });
}

/** Two rotations. At the second, the cosigner that the relay asks is frozen in the old key's last height. */
export function relayedRotation({ hasRpc, ...chain }) {
  const prepare = (cluster, net) => withNextKey(cluster, net, hasRpc);
  return onRelayedChain({ ...chain, prepare, commit: hasRpc ? '1500ms' : '3s' }, async ({ net, cluster, relay }) => {
    const ofChain = ['--chain-id', net.chainId];
    const outcomes = [];
    let [old] = JSON.parse(await cluster.must('alpha', 'keys', 'show', '-o', 'json'));
    for (const freezes of [false, true]) {
      const next = JSON.parse(await cluster.must('beta', 'keys', 'next', ...ofChain, '-o', 'json'));
      const replacedAt = await replace(net, old.publicKey, next.publicKey);
      const from = replacedAt + 2;
      if (!hasRpc) await cluster.must('beta', 'keys', 'switch', ...ofChain, '--height', String(from));
      const asked = cluster.processes.get((await relay.status()).asks);
      if (freezes) asked.kill('SIGSTOP');
      const move = new Move(net, next.address, from);
      await move.signedByUs(`the key ${next.address}`);
      deepEqual((await judge(net, replacedAt, from - 1, old.address)).missed, []);
      outcomes.push(await move.outcome());
      asked.kill('SIGCONT');
      if (freezes) break;
      for (const name of cluster.names)
        await cluster.must(name, 'keys', 'remove', ...ofChain, '--address', old.address, '--yes');
      old = next;
    }
    return totalOf(outcomes);
  });
}

/** CometBFT's own signer and the relay dial the same node, which never restarts. */
export function relayedMove({ signer, ...chain }) {
  return onRelayedNet(chain, async ({ net, adopt, relay, node, startNodes }) => {
    const move = new Move(net, net.address, 1);
    const state = join(net.directory, 'signer-state.json');
    writeFileSync(state, JSON.stringify({ height: '0', round: 0, step: 0 }));
    const args = ['-addr', node, '-chain-id', net.chainId, '-priv-key', net.keyFile, '-priv-state', state];
    const handOver = async () => {
      await net.end('signer');
      const { status, stderr } = await resume(cluster, net, '--state', state);
      equal(status, 0, stderr);
      await move.untilSigned();
      await move.signedByUs('the cluster');
    };
    await startNodes();
    // It gives up after a second of refused dials.
    await until('the node to listen', () => net.log(NODE).includes('SignerListener'));
    net.launch('signer', signer, ...args);
    await move.untilSigned();
    const cluster = await standBy(net, adopt, net.keyFile, [relay.address]);
    await relay.serve(cluster);
    await cluster.until(async () => (await relay.status())?.state === 'other-signer', 'the relay to stand by');
    await move.signedByOther('the old signer, while the cluster stands by');
    await handOver();

    const paused = JSON.parse(await cluster.must('gamma', 'pause', net.chainId, '-o', 'json')).state.cometbft;
    writeFileSync(state, paused);
    // After 3 s in the node's queue it dials again without closing, and each dead connection costs the node 5 s.
    for (let starts = 1; ; starts++) {
      net.launch('signer', signer, ...args);
      await sleep(2500);
      if (readFileSync(state, 'utf8') !== paused) break;
      ok(starts < 10, 'the old signer does not get the node');
      await net.end('signer');
    }
    await move.untilSigned();
    await move.signedByOther('the old signer, while the cluster is paused');
    equal((await relay.status()).state, 'other-signer');
    await handOver();
    return move.outcome();
  });
}

/** `prepare` changes the homes before the start. `command`: the cosigners' program. */
function onRelayedChain({ prepare = undefined, command = undefined, ...chain }, use) {
  return onRelayedNet(chain, async ({ net, adopt, relay, startNodes }) => {
    const cluster = adopt(await clusterFor(net, { command, nodes: [relay.address] }));
    prepare?.(cluster, net);
    await relay.serve(cluster);
    await cluster.startAll();
    await startNodes();
    await net.untilHeight(FIRST + 1, WARM_UP_MS_MAX);
    return use({ net, cluster, relay, move: new Move(net, net.address, FIRST) });
  });
}

function onRelayedNet(chain, use) {
  return onNet({ commit: COMMIT, ...chain }, async (net, adopt) => {
    const node = net.signerAddress(NODE, 'tcp');
    net.setSigner(NODE, node);
    net.configure(NODE, { log_level: 'info' });
    const relay = await RelayProcess.create({ home: join(net.directory, 'relay'), chainId: net.chainId, node });
    const startNodes = () => net.start(net.nodes.filter((at) => at !== OTHER_NODE));
    try {
      const outcome = await use({ net, adopt, relay, node, startNodes });
      equal(relay.starts, 1, `the relay has ended:\n${relay.log()}`);
      return outcome;
    } finally {
      await relay.stop();
    }
  });
}

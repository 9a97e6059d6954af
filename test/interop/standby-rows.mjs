// A cluster stands by while the old signer signs, and takes over with `resume`
// (docs/move-in.md). Then the old signer comes back, and the cluster pauses
// (docs/pausing.md#a-second-signer).

import { deepEqual, doesNotMatch, equal, match, ok } from 'node:assert/strict';
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tmkmsLines } from '../../packages/cli/dist/commands/keys/tmkms-lines.js';
import { READ_BACK } from '../../packages/daemon/dist/chain-watch/reading.js';
import { run, SENTRIES } from '../support/chain/net.mjs';
import { listenForSigner, onNet } from '../support/chain/served-row.mjs';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { COMMIT, checkAndStart, Move } from './move.mjs';
import { startTmkms } from './tmkms-row.mjs';

const [NODE, OTHER_NODE] = SENTRIES;
/** Beyond the restart of the node. */
const LOST_MAX = 7;
const NOTICED_WITHIN = 2;

/**
 * The kvstore application takes 1 from the power for each piece of evidence. That removes a validator of power 1,
 * and two pieces in one block halt the chain. So a block has room for exactly one.
 */
function outlastsEvidence({ validators, consensus_params }) {
  for (const each of validators) each.power = '100';
  consensus_params.evidence.max_bytes = '600';
}

/** The node signs with its key file, and has to restart. */
export function fromKeyFile({ program, keep }) {
  return onNet({ program, commit: COMMIT, genesis: outlastsEvidence, keep }, async (net, adopt) => {
    const { address } = net;
    const move = new Move(net, address, 1);
    const key = join(net.directory, 'key.json');
    copyFileSync(net.keyFile, key);
    await net.start(net.nodes.filter((at) => at !== OTHER_NODE));
    await move.untilSigned();
    const cluster = await standBy(net, adopt, key, [net.signerAddress(NODE, 'tcp')]);
    await move.signedByUs('the key file, while the cluster stands by');

    await net.end(`node${NODE}`);
    const resumed = resume(cluster, net);
    net.setSigner(NODE, net.signerAddress(NODE, 'tcp'));
    await net.start([NODE]);
    await cluster.until(
      async () => (await net.rpc('status', NODE).catch(() => {}))?.sync_info.catching_up === false,
      'the node',
    );
    await takeOver(move, resumed, await net.height());

    // Until here there may be no evidence. Two signers at once can make some.
    const outcome = await move.outcome();
    copyFileSync(key, join(net.home(OTHER_NODE), 'config', 'priv_validator_key.json'));
    await secondSigner(net, cluster, move);
    return outcome;
  });
}

/** All cosigners die, and a second node signs with the key file. The first node waits for them to return. */
export function afterOutage({ program, keep }) {
  return onNet({ program, commit: COMMIT, keep }, async (net, adopt) => {
    const move = new Move(net, net.address, 1);
    const key = join(net.directory, 'key.json');
    copyFileSync(net.keyFile, key);
    const nodes = [net.signerAddress(NODE, 'tcp')];
    net.setSigner(NODE, nodes[0]);
    const keyFlags = ['--key', key, '--never-signed', '--plaintext-shares', ...rpcFlags(net)];
    const cluster = adopt(await Cluster.create({ chainId: net.chainId, nodes, keyFlags, heightJump: HEIGHT_JUMP }));
    await checkAndStart(cluster, []);
    await net.start(net.nodes.filter((at) => at !== OTHER_NODE));
    await move.untilSigned();

    await Promise.all(cluster.names.map((name) => cluster.kill(name)));
    const last = (await net.height()) + 2;
    const home = net.home(OTHER_NODE);
    copyFileSync(key, join(home, 'config', 'priv_validator_key.json'));
    const state = JSON.stringify({ height: `${last}`, round: 0, step: 3 });
    writeFileSync(join(home, 'data', 'priv_validator_state.json'), state);
    await net.start([OTHER_NODE]);
    await move.untilSigned();

    const returnedAt = await net.height();
    await cluster.startAll();
    await move.signedByOther('the key file, beside the cosigners that have returned');
    deepEqual(await pauses(cluster), Array(3).fill('second-signer'));
    let denied = 0;
    for (const name of cluster.names) {
      const { findings } = await cluster.status(name);
      const critical = findings
        .filter((each) => each.severity === 'critical' && !each.hiddenBy)
        .map(({ code }) => code);
      deepEqual(critical, ['second-signer']);
      // Two signers mostly vote for the same block, so a chain without evidence would prove little.
      const metrics = await (await fetch(`http://127.0.0.1:${cluster.httpPorts.get(name)}/metrics`)).text();
      doesNotMatch(metrics, /^quorumsign_sign_results_total.*"signed"\} [1-9]/m);
      denied += Number(/^quorumsign_sign_results_total.*"denied"\} (\d+)/m.exec(metrics)?.[1] ?? 0);
    }
    ok(denied > 0, 'the node has asked for nothing');
    console.log(`   back at height ${returnedAt}: 0 votes signed, ${denied} denied, and one critical finding`);

    await net.end(`node${OTHER_NODE}`);
    await takeOver(move, resume(cluster, net), await net.height());
    return move.outcome();
  });
}

/** tmkms and the cluster dial the same node, which goes on running. */
export function fromTmkms({ program, tmkms, keep }) {
  return onNet({ program, commit: COMMIT, keep }, async (net, adopt) => {
    const { move, cluster, start } = await besideTmkms(net, adopt, tmkms);

    // The node takes a waiting cosigner. It must find its way back.
    await net.end('tmkms');
    start();
    await move.untilSigned();
    await move.signedByOther('tmkms after its restart, while the cluster stands by');

    await net.end('tmkms');
    await takeOver(move, resume(cluster, net), await net.height());
    return move.outcome();
  });
}

/** tmkms signs, and a cluster stands by. `start` starts tmkms again. */
export async function besideTmkms(net, adopt, tmkms) {
  const move = new Move(net, net.address, 1);
  const [node] = listenForSigner(net);
  const [key, state] = ['first.key', 'first-state.json'].map((name) => join(net.directory, name));
  run(tmkms, 'softsign', 'import', net.keyFile, key);
  run(tmkms, 'softsign', 'keygen', join(net.directory, 'kms-identity.key'));
  const lines = tmkmsLines([{ chainId: net.chainId, key, state }]);
  rmSync(net.keyFile);
  const start = () => startTmkms(net, tmkms, lines, node);
  start();
  await net.start(net.nodes.filter((at) => at !== OTHER_NODE));
  await move.untilSigned();
  const cluster = await standBy(net, adopt, key, [node]);
  return { move, cluster, state, start };
}

export const rpcFlags = (net) => [NODE, 1].flatMap((at) => ['--rpc', net.rpcUrl(at)]);

export const resume = (cluster, net, ...flags) => cluster.runBeside('beta', 'resume', net.chainId, '--yes', ...flags);

/** @param back - the height when the node was ready for the cluster */
export async function takeOver(move, resumed, back, lostMax = LOST_MAX) {
  const { status, stderr } = await resumed;
  equal(status, 0, stderr);
  const lost = await move.untilSignedAgain();
  const beyond = lost.filter((height) => height > back);
  console.log(`   the switch cost heights ${lost.join(', ')}; the node was ready at ${back}`);
  ok(beyond.length <= lostMax, `the switch cost ${beyond.length} heights beyond the node's restart`);
  await move.signedByUs('the cluster');
}

export async function standBy(net, adopt, key, nodes) {
  const keyFlags = ['--key', key, '--plaintext-shares', ...rpcFlags(net)];
  const cluster = adopt(await Cluster.create({ chainId: net.chainId, nodes, keyFlags, heightJump: HEIGHT_JUMP }));
  await checkAndStart(cluster, []);
  await assertRefused(cluster, net);
  deepEqual(await pauses(cluster), Array(3).fill('standby'));
  return cluster;
}

async function secondSigner(net, cluster, move) {
  // `resume` waits out the longest gap that it knows. The restart below must not read back to the first switch.
  await net.untilHeight((await net.height()) + Number(READ_BACK), 60_000);
  await net.start([OTHER_NODE]);
  await cluster.until(async () => (await pauses(cluster)).every((cause) => cause === 'second-signer'), 'the pause');
  const noticed = await net.height();
  const signed = Number(/at height (\d+)/.exec((await cluster.status('alpha')).chains[0].pause.text)[1]);
  console.log(`   a second signer at height ${signed}: all had paused at ${noticed}`);
  ok(noticed - signed <= NOTICED_WITHIN);

  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  await cluster.startAll();
  deepEqual(await pauses(cluster), Array(3).fill('second-signer'));
  await move.untilSigned();
  await move.signedByOther('the second signer, while the cluster pauses');
  await assertRefused(cluster, net);

  await net.end(`node${OTHER_NODE}`);
  await takeOver(move, resume(cluster, net), await net.height());
}

async function assertRefused(cluster, net) {
  const { status, stderr } = await resume(cluster, net);
  equal(status, 1, stderr);
  match(stderr, /something still signs/);
}

function pauses(cluster) {
  return Promise.all(cluster.names.map(async (name) => (await cluster.status(name))?.chains[0].pause?.cause));
}

// A real tmkms signs on a chain. Its key moves to a cluster (docs/move-in.md),
// and from there back to tmkms (docs/separate-administrators.md#leaving).
// tmkms serves the first sentry, and the cluster serves both. Vote extensions are off, because
// tmkms 0.15.0 leaves their signature out of its answer.

import { equal, match, ok } from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tmkmsLines } from '../../packages/cli/dist/commands/keys/tmkms-lines.js';
import { run, SENTRIES } from '../support/chain/net.mjs';
import { listenForSigner, onNet } from '../support/chain/served-row.mjs';
import { Cluster, HEIGHT_JUMP } from '../support/cluster.mjs';
import { changeMembers } from '../support/members.mjs';
import { blockOf, testNode } from '../support/validator.mjs';
import { assertAddress, COMMIT, checkAndStart, floorOf, Move, passphraseFlags } from './move.mjs';

export function throughTmkms({ program, tmkms, keep }) {
  return onNet({ program, commit: COMMIT, keep }, async (net, adopt) => {
    const { chainId, address, directory } = net;
    const nodes = listenForSigner(net);
    const move = new Move(net, address, 1);
    const [key, state] = ['first.key', 'first-state.json'].map((name) => join(directory, name));
    run(tmkms, 'softsign', 'import', net.keyFile, key);
    run(tmkms, 'softsign', 'keygen', join(directory, 'kms-identity.key'));
    rmSync(net.keyFile);
    startTmkms(net, tmkms, tmkmsLines([{ chainId, key, state }]), nodes[0]);
    await net.start(net.nodes.filter((at) => at !== SENTRIES[1]));
    await move.untilSigned();
    await move.signedByOther('tmkms');

    // Moving a validator without an RPC endpoint.
    await net.end(`node${SENTRIES[0]}`);
    await net.end('tmkms');
    const lock = passphraseFlags(net);
    const keyFlags = ['--key', key, '--state', state, ...lock];
    const cluster = adopt(await Cluster.create({ chainId, nodes, keyFlags, heightJump: HEIGHT_JUMP }));
    await assertAddress(cluster, address);
    await checkAndStart(cluster, lock);
    const [floor, last] = [await floorOf(cluster, 'alpha'), await move.lastSigned()];
    ok(floor > last, `expected a floor above ${last}, found ${floor}`);
    await net.start(SENTRIES);
    await move.untilSigned();
    rmSync(key);
    await move.signedByUs('2 of 3');

    await backToTmkms({ net, cluster, move, tmkms, lock, node: nodes[0] });
    return move.outcome();
  });
}

/** Back to one signer, steps 4 to 7. */
async function backToTmkms({ net, cluster, move, tmkms, lock, node }) {
  await changeMembers(cluster, { flags: ['--remove', 'beta', '--remove', 'gamma', '--threshold', '1'] });
  await move.signedByUs('during and after the change to alpha alone');
  await cluster.kill('alpha');
  const out = join(net.directory, 'tmkms');
  const printed = await cluster.must('alpha', 'keys', 'export', '--to', 'tmkms', '--out', out, '--yes', ...lock);
  const [lines] = /^\[\[chain\]\][\s\S]*^protocol_version.*$/m.exec(printed);
  await assertRefuses(net, tmkms, lines, BigInt(await move.lastSigned()));
  startTmkms(net, tmkms, lines, node);
  await move.untilSigned();
  await move.signedByOther('tmkms again');
  const { status, stderr } = await cluster.runBeside('alpha', 'start', ...lock);
  equal(status, 3);
  match(stderr, /RETIRED/);
}

/**
 * Honest nodes seldom ask for a conflict. So a test node asks tmkms for another block, at the last
 * height that alpha has signed. tmkms answers with an error, or closes the connection.
 */
async function assertRefuses(net, tmkms, lines, height) {
  const node = testNode(net.chainId);
  await node.start();
  try {
    startTmkms(net, tmkms, lines, node.address, 'tmkms-asked');
    await node.getPublicKey();
    const vote = { height, round: 0, blockId: blockOf('another'), timestamp: { seconds: 1n, nanos: 0 } };
    const answer = await node.signVote({ type: 'precommit', ...vote }).catch(() => undefined);
    ok(answer?.kind !== 'signed', `tmkms has signed another block at height ${height}`);
    await net.end('tmkms-asked');
    match(readFileSync(join(net.directory, 'tmkms-asked.log'), 'utf8'), /double sign|regression/);
  } finally {
    await node.stop();
  }
}

export function startTmkms(net, tmkms, lines, node, name = 'tmkms') {
  const file = join(net.directory, 'tmkms.toml');
  writeFileSync(file, lines.replace('tcp://HOST:PORT', node));
  net.launch(name, tmkms, 'start', '--config', file);
}

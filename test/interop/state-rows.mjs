// The README's move, with the old signer's state file: on a chain that halts without this validator,
// and back again with `pause` (docs/pausing.md).

import { equal, match } from 'node:assert/strict';
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SENTRIES } from '../support/chain/net.mjs';
import { onNet } from '../support/chain/served-row.mjs';
import { COMMIT, Move } from './move.mjs';
import { besideTmkms, resume, standBy, takeOver } from './standby-rows.mjs';

const [NODE, OTHER_NODE] = SENTRIES;
/** With a state file nothing is waited for. */
const LOST_MAX = 3;

/** Two fifths of the power. */
export function needsUs({ validators: [ours] }) {
  ours.power = `${2 * Number(ours.power)}`;
}

export function haltedKeyFile({ program, keep }) {
  return onNet({ program, commit: COMMIT, genesis: needsUs, keep }, async (net, adopt) => {
    const move = new Move(net, net.address, 1);
    await net.start(net.nodes.filter((at) => at !== OTHER_NODE));
    await move.untilSigned();
    const cluster = await standBy(net, adopt, net.keyFile, [net.signerAddress(NODE, 'tcp')]);
    await net.end(`node${NODE}`);
    const state = join(net.home(NODE), 'data', 'priv_validator_state.json');
    await cluster.must('alpha', 'resume', net.chainId, '--state', state, '--yes');
    net.setSigner(NODE, net.signerAddress(NODE, 'tcp'));
    rmSync(net.keyFile);
    return goesOn(net, move, [NODE]);
  });
}

export function haltedTmkms({ program, tmkms, keep }) {
  return onNet({ program, commit: COMMIT, genesis: needsUs, keep }, async (net, adopt) => {
    const { move, cluster, state } = await besideTmkms(net, adopt, tmkms);
    await net.end(`node${NODE}`);
    await net.end('tmkms');
    return takeOverHalted(net, cluster, move, { state, nodes: [NODE] });
  });
}

/** The old signer does not sync its state, and has stopped in order. So have the nodes. */
export async function takeOverHalted(net, cluster, move, { state, nodes }) {
  match((await resume(cluster, net, '--state', state)).stderr, /KEEPS_HALTED.*--stopped-cleanly/);
  const { status, stderr } = await resume(cluster, net, '--state', state, '--stopped-cleanly');
  equal(status, 0, stderr);
  return goesOn(net, move, nodes);
}

async function goesOn(net, move, nodes) {
  await net.start(nodes);
  await move.untilSigned();
  await move.signedByUs('the cluster');
  return move.outcome();
}

export function rolledBack({ program, tmkms, keep }) {
  return onNet({ program, commit: COMMIT, keep }, async (net, adopt) => {
    const { move, cluster, state, start } = await besideTmkms(net, adopt, tmkms);
    const moveOver = async () => {
      await move.untilSigned();
      await move.signedByOther('tmkms');
      await net.end('tmkms');
      await takeOver(move, resume(cluster, net, '--state', state), await net.height(), LOST_MAX);
    };
    await moveOver();
    const first = join(net.directory, 'state-of-the-first-move.json');
    copyFileSync(state, first);

    writeFileSync(state, JSON.parse(await cluster.must('gamma', 'pause', net.chainId, '-o', 'json')).state.tmkms);
    start();
    match((await resume(cluster, net, '--state', first)).stderr, /SIGNED_ABOVE/);
    await moveOver();
    return move.outcome();
  });
}

// A rolling upgrade of a cluster with encrypted shares, while its validator votes. Then the
// cluster goes back.

import { join } from 'node:path';
import { install } from '../support/chain/nodes.mjs';
import { Periods } from '../support/chain/periods.mjs';
import { listenForSigner, onChain } from '../support/chain/served-row.mjs';
import { Cluster, program } from '../support/cluster.mjs';
import { passphraseFlags } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { checkNone, skip } from '../support/suite.mjs';
import { AS_CREATED, BLOCKS_BETWEEN, roll, voteOn } from './operator.mjs';

export const NODE = 'CometBFT 0.38.25';
/** CometBFT's default. */
const COMMIT = '1s';
const BLOCK_MS_MAX = 10_000;
const PACE_MS = 250;

export function rolledOnChain(older, order) {
  const { program: node, reason } = install(NODE);
  if (node === undefined) return skip(NODE, reason);
  const connect = (net) => create(older, { chainId: net.chainId, nodes: listenForSigner(net), keyFile: net.keyFile });
  return onChain({ program: node, commit: COMMIT, connect }, async (net, cluster) => {
    const periods = new Periods([{ net, commit: COMMIT, missedMax: 0 }]);
    const between = async () => net.untilHeight((await net.height()) + BLOCKS_BETWEEN, BLOCKS_BETWEEN * BLOCK_MS_MAX);
    await periods.begin('the upgrade');
    await roll(cluster, program, order, between);
    await periods.begin('the way back');
    await roll(cluster, older.program, order, between);
    checkNone('no block lacks our vote, and none has evidence', (await periods.outcome()).problems);
  });
}

export async function rolledWithTestNodes(older, order) {
  // Opening the shares would take most of the time. The real chain has the real cost.
  const command = [process.execPath, join(import.meta.dirname, 'cheap-scrypt.mjs'), older.folder];
  const made = { chainId: 'upgrade-1', command, create: (options) => create(older, options) };
  const { cluster, ...chain } = await signingCluster(made);
  const between = voteOn(cluster, chain, PACE_MS);
  await between('the start');
  await roll(cluster, program, order, between);
  await roll(cluster, older.program, order, between);
}

async function create(older, options) {
  const lock = passphraseFlags();
  const keyFlags = ['--never-signed', ...lock];
  const cluster = await Cluster.create({ ...AS_CREATED, keyFlags, command: [older.program], ...options });
  cluster.useProgram(older.program);
  cluster.startFlags = lock;
  return cluster;
}

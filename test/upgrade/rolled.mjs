// A rolling upgrade of a cluster with encrypted shares, while its validator votes. Then the
// cluster goes back.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Periods } from '../support/chain/periods.mjs';
import { listenForSigner, onChain } from '../support/chain/served-row.mjs';
import { Cluster, HEIGHT_JUMP, program } from '../support/cluster.mjs';
import { NAMES, roll } from './operator.mjs';
import { TestChain } from './test-chain.mjs';

/** CometBFT's default. */
const COMMIT = '1s';
const BLOCKS_BETWEEN = 4;
const BLOCK_MS_MAX = 10_000;
const TEST_BLOCK_MS = 300;
const cheapScrypt = fileURLToPath(new URL('cheap-scrypt.mjs', import.meta.url));

/**
 * @typedef {{ older: string, folder: string, order: readonly string[], keep: boolean }} Row -
 *   `older`: the program of the release; `folder`: its built tree
 */

/** @param {Row & { node: string }} row */
export function rolledOnChain(row) {
  return withPassphrase((lock) => {
    const connect = (net) =>
      create(row, lock, { chainId: net.chainId, nodes: listenForSigner(net), keyFile: net.keyFile });
    return onChain({ program: row.node, commit: COMMIT, connect, keep: row.keep }, async (net, cluster) => {
      const periods = new Periods([{ net, commit: COMMIT, missedMax: 0 }]);
      const between = async () => net.untilHeight((await net.height()) + BLOCKS_BETWEEN, BLOCKS_BETWEEN * BLOCK_MS_MAX);
      await story(cluster, row, { between, begin: (what) => periods.begin(what) });
      const { heights, missed, evidence, longestGapMs, problems } = await periods.outcome();
      const summary = `${heights} heights: ${missed} missed, ${evidence} evidence, at most ${longestGapMs} ms between two precommits`;
      return { summary, problems };
    });
  });
}

/** @param {Row} row */
export function rolledWithTestNodes(row) {
  return withPassphrase(async (lock) => {
    const chain = new TestChain('upgrade-1', TEST_BLOCK_MS);
    let cluster;
    try {
      // Opening the shares would take most of the time. The real chain has the real cost.
      const command = [process.execPath, cheapScrypt, row.folder];
      cluster = await create(row, lock, { chainId: chain.chainId, nodes: await chain.listen(), command });
      await cluster.startAll();
      chain.vote();
      const between = async (after) => {
        await chain.blocks(cluster, BLOCKS_BETWEEN);
        await chain.contest(after);
      };
      await between('the start');
      await story(cluster, row, { between, begin: async () => {} });
      return await chain.outcome();
    } finally {
      await chain.stop();
      await cluster?.stop({ keep: row.keep || cluster.hasFailed });
    }
  });
}

/** @param {Cluster} cluster @param {Row} row */
async function story(cluster, { older, order }, { between, begin }) {
  await begin('the upgrade');
  await roll(cluster, { program, order, between });
  await begin('the way back');
  await roll(cluster, { program: older, order, between });
}

/** @param {Row} row @param {string[]} lock */
async function create({ older }, lock, more) {
  const keyFlags = ['--never-signed', ...lock];
  const cluster = await Cluster.create({ names: NAMES, keyFlags, heightJump: HEIGHT_JUMP, command: [older], ...more });
  cluster.useProgram(older);
  cluster.startFlags = lock;
  return cluster;
}

/** @template T @param {(lock: string[]) => Promise<T>} use - gets the flags that name a passphrase */
async function withPassphrase(use) {
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-pass-'));
  try {
    writeFileSync(join(folder, 'pass'), 'correct horse battery\n', { mode: 0o600 });
    return await use(['--passphrase-file', join(folder, 'pass')]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

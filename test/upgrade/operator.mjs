// What an operator does to upgrade or downgrade (docs/cluster-file.md#upgrades), while the validator votes.

import { HEIGHT_JUMP } from '../support/cluster.mjs';
import { stopGracefully } from '../support/cosigner-steps.mjs';
import { onEnd } from '../support/suite.mjs';

/** @typedef {import('../support/cluster.mjs').Cluster} Cluster */

/** Not in alphabetical order, so that the order of the list and that of the names differ. */
export const NAMES = ['paris', 'london', 'berlin'];
/** The options of every cluster that is upgraded. Its chain has a real pace. */
export const AS_CREATED = { names: NAMES, heightJump: HEIGHT_JUMP };
export const BLOCKS_BETWEEN = 4;

/**
 * A `testChain` votes until the end of the test.
 *
 * @returns {(after: string) => Promise<void>} waits for some blocks, and asks for a conflicting vote
 */
export function voteOn(cluster, { chain, keepVoting, contest }, paceMs) {
  onEnd(keepVoting(paceMs));
  return async (after) => {
    const last = chain.height + BigInt(BLOCKS_BETWEEN);
    await cluster.until(() => chain.height > last, `${BLOCKS_BETWEEN} blocks`);
    await contest(after);
  };
}

/**
 * Gives one cosigner after the other another program.
 *
 * @param {Cluster} cluster @param {string} program @param {readonly string[]} order
 * @param {(after: string) => unknown} between - lets the mixed cluster sign for a while
 */
export async function roll(cluster, program, order, between = () => {}) {
  cluster.useProgram(program);
  for (const name of order) {
    await untilAllConnected(cluster);
    await stopGracefully(cluster, name);
    await cluster.must(name, 'config', 'check');
    cluster.start(name);
    await cluster.untilReady(...cluster.names);
    await untilAllConnected(cluster);
    await between(`the restart of ${name}`);
  }
}

/** A cosigner is also ready without one of the others. @param {Cluster} cluster */
function untilAllConnected(cluster) {
  const hasAll = async (name) => (await cluster.status(name))?.peers.every(({ connected }) => connected);
  return cluster.until(async () => (await Promise.all(cluster.names.map(hasAll))).every(Boolean), 'all connections');
}

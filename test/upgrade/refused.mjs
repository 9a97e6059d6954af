// One cosigner skips release 0.4.0. It refuses the others, which go on signing. The operator then does
// what its status says, and no vote is missed.

import { match } from 'node:assert/strict';
import { Cluster, HEIGHT_JUMP, program } from '../support/cluster.mjs';
import { NAMES, roll, stopCosigner } from './operator.mjs';
import { TestChain } from './test-chain.mjs';

const BLOCK_MS = 500;
const BLOCKS_BETWEEN = 4;

/** @param {{ tooOld: string, older: string, keep: boolean }} row - `older`: the program of release 0.4.0 */
export async function refusedPeers({ tooOld, older, keep }) {
  const chain = new TestChain('refused-1', BLOCK_MS);
  const [first, ...others] = NAMES;
  let cluster;
  try {
    const made = { chainId: chain.chainId, nodes: await chain.listen(), names: NAMES, heightJump: HEIGHT_JUMP };
    cluster = await Cluster.create({ ...made, command: [tooOld] });
    await cluster.startAll();
    chain.vote();
    const between = async (after) => {
      await chain.blocks(cluster, BLOCKS_BETWEEN);
      await chain.contest(after);
    };
    await between('the start');

    await stopCosigner(cluster, first);
    cluster.useProgram(program);
    cluster.start(first);
    const steps = others.map((name) => `${name} runs a release before 0.4.0. Install 0.4.0 on every cosigner first`);
    await cluster.until(async () => steps.every((step) => cluster.log(first).includes(step)), 'the refusals');
    await between('the refusal');
    const { stdout } = await cluster.runBeside(first, 'status');
    for (const step of steps) match(stdout, new RegExp(step));

    await stopCosigner(cluster, first);
    cluster.useProgram(older);
    cluster.start(first);
    await cluster.untilReady(...NAMES);
    await between('the way back');
    await roll(cluster, { program: older, order: others, between });
    return await chain.outcome();
  } finally {
    await chain.stop();
    await cluster?.stop({ keep: keep || cluster.hasFailed });
  }
}

// All cosigners stop, the chain goes on, and they start as this release. What the older release has
// stored must be enough to believe the new height, which is more than `limits.heightJump` ahead.
// It must also be enough for a change of the members.

import { Cluster, HEIGHT_JUMP, program, sleep } from '../support/cluster.mjs';
import { changeMembers } from '../support/members.mjs';
import { NAMES, stopCosigner } from './operator.mjs';
import { TestChain } from './test-chain.mjs';

export const BLOCKS_AWAY = 200;
/** Close to the fastest chain that the height limit believes, which leaves it the least room. */
const BLOCK_MS = 110;
const BLOCKS_SIGNED = 20;

/** @param {{ older: string, keep: boolean }} row */
export async function outage({ older, keep }) {
  const chain = new TestChain('outage-1', BLOCK_MS);
  let cluster;
  try {
    const made = { chainId: chain.chainId, nodes: await chain.listen(), names: NAMES, heightJump: HEIGHT_JUMP };
    cluster = await Cluster.create({ ...made, command: [older] });
    await cluster.startAll();
    chain.vote();
    await chain.blocks(cluster, BLOCKS_SIGNED);
    await chain.pause();
    await chain.goOn(async () => {
      await Promise.all([sleep(BLOCKS_AWAY * BLOCK_MS), ...NAMES.map((name) => stopCosigner(cluster, name))]);
      cluster.useProgram(program);
      await cluster.startAll();
      await chain.contest('the outage');
    });
    chain.vote();
    await chain.blocks(cluster, BLOCKS_SIGNED);
    const outcome = await chain.outcome();
    await changeMembers(cluster, { flags: ['--remove', 'berlin'], added: ['rome'] });
    return outcome;
  } finally {
    await chain.stop();
    await cluster?.stop({ keep: keep || cluster.hasFailed });
  }
}

// All cosigners stop, the chain goes on, and they start as this release. What the older release has
// stored must be enough to believe the new height, which is more than `limits.heightJump` ahead.
// It must also be enough for a change of the members.

import { program, sleep } from '../support/cluster.mjs';
import { stopGracefully } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { AS_CREATED, NAMES } from './operator.mjs';

export const BLOCKS_AWAY = 200;
/** Close to the fastest chain that the height limit believes, which leaves it the least room. */
const BLOCK_MS = 110;
const BLOCKS_SIGNED = 21;

export async function outage(older) {
  const made = { ...AS_CREATED, chainId: 'outage-1', command: [older.program] };
  const { cluster, chain, vote, contest } = await signingCluster(made);
  const signBlocks = async () => {
    for (let left = BLOCKS_SIGNED; left > 0; left--)
      await Promise.all([sleep(BLOCK_MS), vote(1, ['prevote', 'precommit'])]);
  };
  await signBlocks();
  const stoppedMs = performance.now();
  await Promise.all([sleep(BLOCKS_AWAY * BLOCK_MS), ...NAMES.map((name) => stopGracefully(cluster, name))]);
  cluster.useProgram(program);
  await cluster.startAll();
  await contest('the outage');
  chain.height += BigInt(Math.floor((performance.now() - stoppedMs) / BLOCK_MS));
  await signBlocks();
  await changeMembers(cluster, { flags: ['--remove', 'berlin'], added: ['rome'] });
}

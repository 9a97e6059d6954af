// One cosigner skips release 0.4.0. It refuses the others, which go on signing. The operator then does
// what its status says, and no vote is missed.

import { match } from 'node:assert/strict';
import { program } from '../support/cluster.mjs';
import { stopGracefully } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { AS_CREATED, NAMES, roll, voteOn } from './operator.mjs';

const PACE_MS = 450;

export async function refusedPeers(tooOld, oldestPeer) {
  const { cluster, ...chain } = await signingCluster({
    ...AS_CREATED,
    chainId: 'refused-1',
    command: [tooOld.program],
  });
  const between = voteOn(cluster, chain, PACE_MS);
  const [first, ...others] = NAMES;
  const restartFirstAs = async (next) => {
    await stopGracefully(cluster, first);
    cluster.useProgram(next);
    cluster.start(first);
  };
  await between('the start');

  await restartFirstAs(program);
  const steps = others.map((name) => `${name} runs a release before 0.4.0. Install 0.4.0 on every cosigner first`);
  await cluster.until(() => steps.every((step) => cluster.log(first).includes(step)), 'the refusals');
  await between('the refusal');
  const { stdout } = await cluster.runBeside(first, 'status');
  for (const step of steps) match(stdout, new RegExp(step));

  await restartFirstAs(oldestPeer.program);
  await cluster.untilReady(...NAMES);
  await between('the way back');
  await roll(cluster, oldestPeer.program, others, between);
}

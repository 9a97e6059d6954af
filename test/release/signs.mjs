// An installed release makes a cluster, starts it and signs votes. Nothing of the checkout runs,
// except the validator that asks.

import { Cluster } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { Validator } from '../support/validator.mjs';
import { launchProblems } from './launch.mjs';

const VOTES = 50;

/**
 * @param command - how the release is run
 * @param owner - number of the user that it runs as, if that is another one
 * @param prepare - gets the cluster before it starts
 * @param finish - gets it after the votes
 * @returns what went wrong
 */
export async function signsVotes({
  command,
  owner = undefined,
  prepare = (_cluster) => {},
  finish = async (_cluster) => {},
}) {
  const checker = new ContestingChecker();
  const validator = new Validator({ chainId: 'release-1', checker });
  const nodes = await validator.start();
  let cluster;
  let launch;
  try {
    cluster = await Cluster.create({ chainId: 'release-1', nodes, command, owner });
    prepare(cluster);
    await cluster.startAll();
    await cluster.untilLeader();
    for (let height = 1n; height <= VOTES; height++) await validator.vote('precommit', height);
    await checker.contest(validator.nodes, `${VOTES} votes`);
    launch = launchProblems(cluster.processes.get('alpha').pid);
    await finish(cluster);
  } finally {
    await validator.stop();
    await cluster?.stop();
  }
  // A vote that came late says how fast this machine is.
  const missed = validator.missed.filter((each) => !/: signed after \d+ ms$/.test(each));
  return [...launch, ...missed, ...validator.refused, ...checker.problems()];
}

// What a harness starts and must end: real cosigners, and the validator that they sign for.
// Each lasts until the end of the test, or else of the run.

import { percentile } from './checker.mjs';
import { Cluster, sleep } from './cluster.mjs';
import { ContestingChecker } from './contest.mjs';
import { checkNone, onEnd } from './suite.mjs';
import { Validator } from './validator.mjs';

const clusters = [];
// An interrupted test goes on during its clean-up, and may start a cosigner again.
process.once('exit', () => {
  for (const cluster of clusters) cluster.destroy({ keep: true });
});

/**
 * A running cluster, and the {@link testChain} that it signs for.
 *
 * @param options those of `Cluster.create` and `testChain`. `create`: makes the cluster in its place.
 *   `start: false`: the test starts the cosigners
 */
export async function signingCluster({ create = Cluster.create, start = true, ...options }) {
  const chain = await testChain(options);
  const cluster = stopAtEnd(await create({ ...options, nodes: chain.nodes }));
  // The votes end before the cosigners do.
  onEnd(chain.stop);
  if (start) await cluster.startAll();
  return { cluster, ...chain };
}

/**
 * A validator whose sentries listen at `nodes`. At the end no vote may have been missed, refused or doubled,
 * and `contest` must have asked for a conflicting one.
 *
 * @param options `mayMiss`: the test causes missed or refused votes on purpose
 */
export async function testChain({ chainId, sentries = 2, mayMiss = false }) {
  const checker = new ContestingChecker();
  // A vote that may be missed needs no excuse.
  const validator = new Validator({ chainId, checker, sentries, ...(mayMiss && { isMachineBusy: () => false }) });
  /** `height`: the last one that was asked for. */
  const chain = { height: 0n };
  const nodes = await validator.start();
  let isVoting = false;
  let stopped;
  const stop = () => {
    isVoting = false;
    stopped ??= validator.stop().then(() => judgeVotes(validator, checker, mayMiss));
    return stopped;
  };
  onEnd(stop);

  const vote = async (heights = 1, steps = ['precommit']) => {
    for (let left = heights; left > 0; left--) {
      const height = ++chain.height;
      for (const step of steps) await validator.vote(step, height);
    }
  };
  /** @returns {() => Promise<void>} ends the voting */
  const keepVoting = (paceMs, steps = ['prevote', 'precommit']) => {
    isVoting = true;
    const voting = (async () => {
      while (isVoting) await vote(1, steps).then(() => paceMs > 0 && sleep(paceMs));
    })();
    return () => {
      isVoting = false;
      return voting;
    };
  };
  const contest = (fault) => checker.contest(validator.nodes, fault);
  return { chainId, nodes, validator, checker, chain, vote, keepVoting, contest, stop };
}

/** @template {{ stop(): unknown }} T @param {T} running @returns {T} */
export function stopAtEnd(running) {
  onEnd(() => running.stop());
  if (running instanceof Cluster) clusters.push(running);
  return running;
}

function judgeVotes({ asked, missed, delayed, refused, late, latencies, longestGapMs }, checker, mayMiss) {
  const [p50, p99] = [0.5, 0.99].map((part) => percentile(latencies, part).toFixed(1));
  console.log(
    `${asked} votes, ${missed.length} missed, ${delayed.length} late on a busy machine, ${refused.length} refused, ` +
      `${late.length} asked again too late by the other sentry\n` +
      `latency p50 ${p50} ms, p99 ${p99} ms, longest gap ${longestGapMs.toFixed(0)} ms\n` +
      `${checker.signatures} signatures, ${checker.summary()}, ${checker.resigned} signed again over equal bytes`,
  );
  if (!mayMiss) checkNone('no vote was missed or refused', [...missed, ...refused]);
  checkNone('no vote was doubled', checker.problems());
}

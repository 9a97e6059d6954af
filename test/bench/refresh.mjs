// Refreshes the shares of a 2-of-3 cluster again and again, with the commands that an operator
// types, while five chains ask for votes. `--changes N`, default 20, or `--minutes N`. `--every S`:
// seconds from one refresh to the next, default 0. `--pace MS`: between two heights of a chain.
// `--pace-between MS`: the same while no refresh is under way, if it is to be another.
// Exit code 0 only if no vote was missed, refused or doubled. The goals for the longest gap between
// two signatures of a chain during one change are printed, not checked, because they depend on the
// machine.

import { parseArgs } from 'node:util';
import { Checker, percentile } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
import { refreshShares } from '../support/members.mjs';
import { untilNextVote, Validator } from '../support/validator.mjs';

const CHAINS = ['one', 'two', 'three', 'four', 'five'];
const P50_GOAL_MS = 300;
const MAX_GOAL_MS = 1000;

const { values } = parseArgs({
  options: {
    changes: { type: 'string' },
    minutes: { type: 'string' },
    every: { type: 'string', default: '0' },
    pace: { type: 'string', default: '50' },
    'pace-between': { type: 'string' },
  },
});
const everyMs = Number(values.every) * 1000;
/**
 * Between two heights of a chain. A height has a prevote and a precommit, each asked by two
 * sentries.
 */
const paceMs = Number(values.pace);
const paceBetweenMs = Number(values['pace-between'] ?? paceMs);
const endMs =
  values.minutes === undefined ? Number.POSITIVE_INFINITY : performance.now() + Number(values.minutes) * 60_000;
const changesMax = Number(values.changes ?? (values.minutes === undefined ? 20 : Number.POSITIVE_INFINITY));
if (!(endMs > performance.now() && changesMax > 0))
  throw new Error('expected a number above 0 after --changes or --minutes');
if (!(everyMs >= 0 && paceMs >= 0 && paceBetweenMs >= 0))
  throw new Error('expected a number after --every, --pace and --pace-between');

const validators = CHAINS.map((chainId) => new Validator({ chainId, checker: new Checker() }));
const [first, ...others] = validators;
const cluster = await Cluster.create({ chainId: CHAINS[0], nodes: await first.start() });
const gaps = [];
let isVoting = true;
let isRefreshing = false;
try {
  await cluster.startAll();
  for (const [at, validator] of others.entries()) await cluster.addChain(CHAINS[at + 1], await validator.start());
  for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
  const voting = Promise.all(validators.map(vote));
  while (gaps.length < changesMax && performance.now() < endMs) {
    const nextMs = performance.now() + everyMs;
    gaps.push(await refresh());
    await sleep(Math.max(0, nextMs - performance.now()));
  }
  isVoting = false;
  await voting;
} finally {
  isVoting = false;
  for (const validator of validators) await validator.stop();
  await cluster.stop();
}
report();

async function vote(validator) {
  for (let height = 1n; isVoting; height++) {
    await validator.vote('prevote', height);
    await validator.vote('precommit', height);
    await sleep(isRefreshing ? paceMs : paceBetweenMs);
  }
}

/** @returns the longest time between two signatures of one chain during the change, ms */
async function refresh() {
  isRefreshing = true;
  await untilNextVote(cluster, validators);
  for (const validator of validators) validator.longestGapMs = 0;
  const epoch = await refreshShares(cluster);
  await untilNextVote(cluster, validators);
  isRefreshing = false;
  const gapMs = Math.max(...validators.map(({ longestGapMs }) => longestGapMs));
  console.log(`epoch ${epoch}: longest gap ${gapMs.toFixed(0)} ms`);
  return gapMs;
}

function report() {
  const all = (of) => validators.flatMap((validator, at) => of(validator).map((each) => `${CHAINS[at]}: ${each}`));
  const problems = {
    missed: all(({ missed }) => missed),
    refused: all(({ refused }) => refused),
    doubled: all(({ checker }) => checker.doubled),
  };
  for (const [kind, each] of Object.entries(problems)) for (const words of each) console.log(`!! ${kind}: ${words}`);
  const votes = validators.reduce((sum, { asked }) => sum + asked, 0);
  const counts = Object.entries(problems).map(([kind, { length }]) => `${length} ${kind}`);
  const late = all(({ delayed }) => delayed).length;
  console.log(
    `${gaps.length} refreshes, ${votes} votes: ${counts.join(', ')}, ${late} late while the machine was busy\n` +
      `longest gap of a refresh: p50 ${percentile(gaps, 0.5).toFixed(0)} ms (goal ${P50_GOAL_MS}), ` +
      `max ${Math.max(...gaps).toFixed(0)} ms (goal ${MAX_GOAL_MS})`,
  );
  process.exitCode = Object.values(problems).every(({ length }) => length === 0) ? 0 : 1;
}

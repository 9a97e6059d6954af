// Refreshes the shares of a 2-of-3 cluster again and again, with the commands that an operator
// types, while five chains ask for votes. `--changes N`, default 20, or `--minutes N`. `--every S`:
// seconds from one refresh to the next, default 0. `--pace MS`: between two heights of a chain.
// `--pace-between MS`: the same while no refresh is under way, if it is to be another.
// Exit code 0 only if no vote was missed, refused or doubled. The goals for the longest gap between
// two signatures of a chain during one change are printed, not checked, because they depend on the
// machine.

import { parseArgs } from 'node:util';
import { Cluster, sleep } from '../support/cluster.mjs';
import { Load } from '../support/load.mjs';
import { refreshShares } from '../support/members.mjs';

const CHAINS = ['one', 'two', 'three', 'four', 'five'];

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
const paceMs = Number(values.pace);
const paceBetweenMs = Number(values['pace-between'] ?? paceMs);
const endMs =
  values.minutes === undefined ? Number.POSITIVE_INFINITY : performance.now() + Number(values.minutes) * 60_000;
const changesMax = Number(values.changes ?? (values.minutes === undefined ? 20 : Number.POSITIVE_INFINITY));
if (!(endMs > performance.now() && changesMax > 0))
  throw new Error('expected a number above 0 after --changes or --minutes');
if (!(everyMs >= 0 && paceMs >= 0 && paceBetweenMs >= 0))
  throw new Error('expected a number after --every, --pace and --pace-between');

const load = new Load(CHAINS, { paceMs, paceBetweenMs });
const [[chainId, nodes], ...others] = await load.listen();
const cluster = await Cluster.create({ chainId, nodes });
try {
  await cluster.startAll();
  for (const [id, addresses] of others) await cluster.addChain(id, addresses);
  for (const name of cluster.names) await cluster.must(name, 'config', 'reload');
  load.vote();
  while (load.gaps.length < changesMax && performance.now() < endMs) {
    const nextMs = performance.now() + everyMs;
    await load.measure(cluster, () => refreshShares(cluster));
    await sleep(Math.max(0, nextMs - performance.now()));
  }
} finally {
  await load.stop();
  await cluster.stop();
}
const problems = load.report();
for (const problem of problems) console.log(`!! ${problem}`);
process.exitCode = problems.length === 0 ? 0 : 1;

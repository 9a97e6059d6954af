// Refreshes the shares of a 2-of-3 cluster again and again, with the commands that an operator
// types, while five chains ask for votes. `--changes N`, default 20, or `--minutes N`. `--every S`:
// seconds from one refresh to the next, default 0. `--pace MS`: between two heights of a chain.
// `--pace-between MS`: the same while no refresh is under way, if it is to be another.
// Exit code 0 only if no vote was missed, refused or doubled. The goals for the longest gap between
// two signatures of a chain during one change are printed, not checked, because they depend on the
// machine.

import { Cluster, sleep } from '../support/cluster.mjs';
import { Load } from '../support/load.mjs';
import { refreshShares } from '../support/members.mjs';
import { checkNone, refuse, suite } from '../support/suite.mjs';

const CHAINS = ['one', 'two', 'three', 'four', 'five'];

const { flags } = suite({
  parts: ['refreshes under load'],
  flags: { changes: undefined, minutes: undefined, every: 0, pace: 50, 'pace-between': undefined },
});
const [everyMs, paceMs, paceBetweenMs] = [flags.every * 1000, flags.pace, Number(flags['pace-between'] ?? flags.pace)];
const endMs = performance.now() + Number(flags.minutes ?? Number.POSITIVE_INFINITY) * 60_000;
const changesMax = Number(flags.changes ?? (flags.minutes === undefined ? 20 : Number.POSITIVE_INFINITY));
if (!(endMs > performance.now() && changesMax > 0)) refuse('expected a number above 0 after --changes or --minutes');
if (!(everyMs >= 0 && paceMs >= 0 && paceBetweenMs >= 0))
  refuse('expected a number after --every, --pace and --pace-between');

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
checkNone('no vote was missed, refused or doubled', load.report());

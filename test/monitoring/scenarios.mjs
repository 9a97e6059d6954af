// Real clusters vote side by side under one Prometheus. After a healthy stretch, one of them is
// restarted and each other one gets a fault. The seconds until each alert are reported, not judged.

import { equal, match } from 'node:assert/strict';
import { Checker } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { check, checkNone, onEnd, pass } from '../support/suite.mjs';
import { untilWithin } from '../support/until.mjs';
import { Validator } from '../support/validator.mjs';
import { Prometheus, SCRAPE_SECONDS } from './prometheus.mjs';

const BLOCK_MS = 1000;
/** Longer than any silence needs to show. */
const HEALTHY_MS = 40_000;
/** So far above the chain that no limit allows it. */
const FAR_ABOVE = 100_000_000n;
const THREE = ['alpha', 'beta', 'gamma'];
/** Where the third cosigner adds nothing, it only takes the machine's time. */
const TWO = ['alpha', 'beta'];
const until = untilWithin(180_000, 500);

/** `chainId`: the first is on the chain of the healthy cluster, so only the validator tells them apart. */
const FAULTS = [
  {
    name: 'every vote is refused',
    chainId: 'shared-1',
    names: THREE,
    cause: 'refused',
    fault: (voting) => Object.assign(voting, { above: FAR_ABOVE }),
  },
  { name: 'the quorum is lost', cause: 'no-quorum', fault: ({ cluster }) => cluster.kill('beta') },
  { name: 'the node is gone', cause: 'no-node', fault: ({ validator }) => validator.stop() },
  { name: 'the node stops asking', cause: 'not-asked', fault: (voting) => Object.assign(voting, { isAsking: false }) },
  {
    name: 'all cosigners are dead',
    cause: 'all-down',
    fault: ({ cluster }) => Promise.all(cluster.names.map((name) => cluster.kill(name))),
  },
  {
    name: 'all targets are gone',
    cause: 'all-down',
    // The cosigners run on, so no scrape fails that could give the rule a hint.
    fault: ({ address }, prometheus) => prometheus.setTargets(address, []),
  },
];

/** @param {string} program - Prometheus */
export async function runScenarios(program) {
  const prometheus = stopAtEnd(new Prometheus());
  await prometheus.start(program);
  const starts = [
    startCluster({ chainId: 'shared-1', names: THREE }),
    ...FAULTS.map((fault, at) => startCluster({ chainId: `fault-${at}`, names: TWO, ...fault })),
  ];
  // The clean-up after one failed start must find the other clusters.
  await Promise.allSettled(starts);
  const all = await Promise.all(starts);
  const [healthy, ...faulty] = all;
  for (const voting of all) {
    // While so many clusters start, a request may reach its deadline. So none votes until all are ready.
    keepVoting(voting);
    // One cluster has a job for each cosigner, and all others share one.
    const jobOf = (name) => (voting === healthy ? `healthy-${name}` : 'signers');
    const targets = [...voting.cluster.httpPorts].map(([name, port]) => ({ port, job: jobOf(name) }));
    prometheus.setTargets(voting.address, targets);
  }
  const cosigners = all.flatMap(({ names }) => names).length;
  const scraped = () => prometheus.query('quorumsign_ready == 1').catch(() => []);
  await Promise.all([
    until('every cosigner to be scraped', async () => (await scraped()).length === cosigners),
    sleep(HEALTHY_MS),
  ]);
  checkNone('a healthy stretch raises no alert', await fired(prometheus, ''));

  console.log(`with a scrape every ${SCRAPE_SECONDS} s:`);
  await Promise.all([restart(healthy), ...faulty.map((voting) => untilAlert(voting, prometheus))]);
  // Commands take a lot of the machine, so they run when no time is measured.
  for (const voting of faulty) {
    await assertShown(voting);
    voting.above = 0n;
  }
  await until('the alert to end with the refusals', async () => !(await isAlerting(faulty[0], prometheus)));
  for (const matcher of [`validator="${healthy.address}"`, 'job=~"healthy-.*"'])
    checkNone(`a rolling restart raises no alert with ${matcher}`, await fired(prometheus, matcher));
  const pages = await fired(prometheus, 'severity="critical"');
  check('there is one page for each fault', pages.length === FAULTS.length, pages);
  checkNone('no rule is broken', await prometheus.brokenRules());
}

/** In its result, `above` is added to each height. */
async function startCluster(scenario) {
  const { chainId, names } = scenario;
  const validator = stopAtEnd(new Validator({ chainId, sentries: 1, checker: new Checker() }));
  const cluster = stopAtEnd(await Cluster.create({ chainId, names, nodes: await validator.start() }));
  await cluster.startAll();
  const { address } = (await cluster.status(names[0])).chains[0];
  return { ...scenario, validator, cluster, address, above: 0n, isAsking: true };
}

async function keepVoting(voting) {
  const ended = new AbortController();
  onEnd(() => ended.abort());
  for (let height = 1n; !ended.signal.aborted; height++) {
    if (voting.isAsking) await voting.validator.vote('precommit', height + voting.above);
    await sleep(BLOCK_MS);
  }
}

async function isAlerting({ chainId, address, cause }, prometheus) {
  // A lost quorum is one page for the cluster, and none for each chain.
  const matchers =
    cause === 'no-quorum'
      ? 'alertname="QuorumsignCannotSign", job="signers"'
      : `severity="critical", chain="${chainId}", validator="${address}", cause="${cause}"`;
  return (await prometheus.query(`ALERTS{alertstate="firing", ${matchers}}`)).length > 0;
}

/** @returns each alert with this label that has ever fired */
async function fired(prometheus, matcher) {
  const found = await prometheus.query(`count_over_time(ALERTS{alertstate="firing", ${matcher}}[1h])`);
  return found.map((labels) => JSON.stringify(labels));
}

/** Each cosigner stays away for long enough to miss a scrape. The leader is the last, as in `cluster apply`. */
async function restart({ cluster }) {
  for (const left = new Set(cluster.names); left.size > 0;) {
    const leader = await cluster.untilLeader();
    const name = [...left].find((each) => each !== leader) ?? leader;
    left.delete(name);
    const child = cluster.processes.get(name);
    child.kill('SIGTERM');
    await cluster.until(async () => child.ended !== undefined, `${name} to stop`);
    await sleep(SCRAPE_SECONDS * 1000);
    cluster.start(name);
    await cluster.untilReady(...cluster.names);
  }
}

async function untilAlert(voting, prometheus) {
  const { name, cause, fault } = voting;
  const startMs = performance.now();
  await fault(voting, prometheus);
  await until(`a critical alert (${cause}), because ${name}`, () => isAlerting(voting, prometheus));
  pass(`${name}: critical alert (${cause}) after ${Math.round((performance.now() - startMs) / 1000)} s`);
}

/** The page, `status` and `doctor` must name the silence. Where all cosigners are dead, only `doctor` can. */
async function assertShown({ cause, cluster, chainId }) {
  if (cause === 'all-down' && cluster.processes.size > 0) return;
  for (const name of cluster.processes.keys()) {
    const hasCause = async () => (await cluster.status(name))?.chains[0].silence?.cause === cause;
    await cluster.until(hasCause, `${name} to say ${cause}`);
    match(await (await fetch(`http://127.0.0.1:${cluster.httpPorts.get(name)}/`)).text(), /No new signature/);
  }
  if (cause !== 'all-down') match(await cluster.must('alpha', 'status'), /NO VOTES {2}No new signature/);
  const { status, stdout } = await cluster.runBeside('alpha', 'doctor');
  equal(status, 2, stdout);
  match(stdout, cause === 'all-down' ? new RegExp(`NO VOTES for ${chainId}`) : /No new signature/);
}

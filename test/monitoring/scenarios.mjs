// Real clusters vote side by side under one Prometheus. After a healthy stretch, one of them is
// restarted and each other one gets a fault. The seconds until each alert are reported, not judged.

import { Checker } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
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

/** A cluster, and a node that asks for a vote each second. */
class Voting {
  /** Added to each height. */
  above = 0n;
  isAsking = true;
  #isStopped = false;
  #loop;

  constructor(chainId) {
    this.chainId = chainId;
    this.validator = new Validator({ chainId, sentries: 1, checker: new Checker() });
  }

  async start(names) {
    this.cluster = await Cluster.create({ chainId: this.chainId, names, nodes: await this.validator.start() });
    await this.cluster.startAll();
    this.address = (await this.cluster.status(names[0])).chains[0].address;
  }

  /** Call it when all clusters are ready. While so many start, a request may reach its deadline. */
  vote() {
    this.#loop = (async () => {
      for (let height = 1n; !this.#isStopped; height++) {
        if (this.isAsking) await this.validator.vote('precommit', height + this.above);
        await sleep(BLOCK_MS);
      }
    })();
  }

  kill(names = this.cluster.names) {
    return Promise.all(names.map((name) => this.cluster.kill(name)));
  }

  async stop() {
    this.#isStopped = true;
    await this.validator.stop();
    await this.#loop;
    await this.cluster?.stop();
  }
}

/**
 * The first one is on the chain of the healthy cluster, so only the validator tells them apart.
 *
 * @type {{ name: string, chainId: string, names: string[], cause: string,
 *   fault(voting: Voting, prometheus: Prometheus): unknown }[]}
 */
const FAULTS = [
  {
    name: 'every vote is refused',
    chainId: 'shared-1',
    names: THREE,
    cause: 'refused',
    fault: (voting) => Object.assign(voting, { above: FAR_ABOVE }),
  },
  {
    name: 'the quorum is lost',
    chainId: 'quorum-1',
    names: TWO,
    cause: 'no-quorum',
    fault: (voting) => voting.kill(['beta']),
  },
  {
    name: 'the node is gone',
    chainId: 'gone-1',
    names: TWO,
    cause: 'no-node',
    fault: (voting) => voting.validator.stop(),
  },
  {
    name: 'the node stops asking',
    chainId: 'stuck-1',
    names: TWO,
    cause: 'not-asked',
    fault: (voting) => Object.assign(voting, { isAsking: false }),
  },
  {
    name: 'all cosigners are dead',
    chainId: 'dead-1',
    names: TWO,
    cause: 'all-down',
    fault: (voting) => voting.kill(),
  },
  {
    name: 'all targets are gone',
    chainId: 'removed-1',
    names: TWO,
    cause: 'all-down',
    // The cosigners run on, so no scrape fails that could give the rule a hint.
    fault: (voting, prometheus) => prometheus.setTargets(voting.address, []),
  },
];

/**
 * @param {string} program - Prometheus
 * @returns {Promise<string[]>} what went wrong
 */
export async function runScenarios(program) {
  const prometheus = new Prometheus();
  const healthy = new Voting('shared-1');
  const faulty = FAULTS.map(({ chainId }) => new Voting(chainId));
  const all = [healthy, ...faulty];
  try {
    await prometheus.start(program);
    // All must have ended before any is stopped, or a late one would leave its processes behind.
    const starts = await Promise.allSettled(all.map((voting, at) => voting.start(FAULTS[at - 1]?.names ?? THREE)));
    for (const each of starts) if (each.status === 'rejected') throw each.reason;
    for (const voting of all) {
      voting.vote();
      // One cluster has a job for each cosigner, and all others share one.
      const jobOf = (name) => (voting === healthy ? `healthy-${name}` : 'signers');
      prometheus.setTargets(
        voting.address,
        [...voting.cluster.httpPorts].map(([name, port]) => ({ port, job: jobOf(name) })),
      );
    }
    const cosigners = all.flatMap(({ cluster }) => cluster.names).length;
    const scraped = () => prometheus.query('quorumsign_ready == 1').catch(() => []);
    await Promise.all([
      until('every cosigner to be scraped', async () => (await scraped()).length === cosigners),
      sleep(HEALTHY_MS),
    ]);
    const problems = await fired(prometheus, 'a healthy stretch', ['']);
    console.log(`with a scrape every ${SCRAPE_SECONDS} s:`);
    const [, ...found] = await Promise.all([
      restart(healthy),
      ...FAULTS.map((each, at) => untilAlert(each, faulty[at], prometheus)),
    ]);
    problems.push(...found.flat());
    // Commands take a lot of the machine, so they run when no time is measured.
    for (const [at, each] of FAULTS.entries()) {
      problems.push(...(await shown(each, faulty[at])));
      faulty[at].above = 0n;
    }
    await until(
      'the alert to end with the refusals',
      async () => (await prometheus.query(alertOf(faulty[0], 'refused'))).length === 0,
    );
    problems.push(
      ...(await fired(prometheus, 'a rolling restart', [`validator="${healthy.address}"`, 'job=~"healthy-.*"'])),
    );
    const pages = await prometheus.query('count_over_time(ALERTS{alertstate="firing", severity="critical"}[1h])');
    console.log(`${FAULTS.length} faults: ${pages.length} pages`);
    if (pages.length !== FAULTS.length) problems.push(`not one page for each fault: ${JSON.stringify(pages)}`);
    return [...problems, ...(await prometheus.brokenRules())];
  } finally {
    await Promise.all([prometheus.stop(), ...all.map((voting) => voting.stop())]);
  }
}

function alertOf({ chainId, address }, cause) {
  // A lost quorum is one page for the cluster, and none for each chain.
  if (cause === 'no-quorum') return 'ALERTS{alertstate="firing", alertname="QuorumsignCannotSign", job="signers"}';
  return `ALERTS{alertstate="firing", severity="critical", chain="${chainId}", validator="${address}", cause="${cause}"}`;
}

/** @returns a problem for each alert with one of these labels that has ever fired */
async function fired(prometheus, what, matchers) {
  const found = await prometheus.query(
    matchers.map((each) => `count_over_time(ALERTS{alertstate="firing", ${each}}[1h])`).join(' or '),
  );
  console.log(`${what}: ${found.length} alerts`);
  return found.map((labels) => `${what} fired ${JSON.stringify(labels)}`);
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

async function untilAlert({ name, cause, fault }, voting, prometheus) {
  const startMs = performance.now();
  await fault(voting, prometheus);
  try {
    await until(`a critical alert (${cause})`, async () => (await prometheus.query(alertOf(voting, cause))).length > 0);
  } catch (error) {
    return [`${name}: ${error.message}`];
  }
  console.log(`${name}: critical alert (${cause}) after ${Math.round((performance.now() - startMs) / 1000)} s`);
  return [];
}

/** @returns where `status`, the page or `doctor` of a cosigner does not name the silence */
async function shown({ name, cause }, { cluster, chainId }) {
  if (cause === 'all-down') {
    if (cluster.processes.size > 0) return [];
    const { status, stdout } = await cluster.runBeside('alpha', 'doctor');
    return status === 2 && stdout.includes(`NO VOTES for ${chainId}`) ? [] : [`${name}: doctor says ${stdout}`];
  }
  const problems = [];
  for (const cosigner of cluster.processes.keys()) {
    await cluster.until(
      async () => (await cluster.status(cosigner))?.chains[0].silence?.cause === cause,
      `${cosigner} to say ${cause}`,
    );
    const page = await (await fetch(`http://127.0.0.1:${cluster.httpPorts.get(cosigner)}/`)).text();
    if (!page.includes('No new signature')) problems.push(`${name}: the page of ${cosigner} shows no silence`);
  }
  const status = await cluster.must('alpha', 'status');
  if (!status.includes('NO VOTES  No new signature')) problems.push(`${name}: status says ${status}`);
  const doctor = await cluster.runBeside('alpha', 'doctor');
  if (doctor.status !== 2 || !doctor.stdout.includes('No new signature'))
    problems.push(`${name}: doctor says ${doctor.stdout}`);
  return problems;
}

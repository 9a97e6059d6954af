// One row: a chain of real nodes whose first validator is ours, for 30 heights. The leader is
// killed once and started again.
//
// The row passes if all of this is true: every one of those heights has our validator's precommit
// for the block; no block has evidence; no node saw a conflicting vote or ended; no round failed at
// our turn to propose.

import { Cluster, HEIGHT_JUMP } from '../cluster.mjs';
import { onEnd } from '../suite.mjs';
import { Net, SENTRIES } from './net.mjs';
import { flawless, judge } from './outcome.mjs';

/** First height that is checked. Earlier blocks may lack a validator that joined late. */
export const FIRST = 5;
const HEIGHTS = 30;
const KILL_AFTER = 8;
const RESTART_AFTER = 4;
export const WARM_UP_MS_MAX = 60_000;
const HEIGHT_MS_MAX = 3000;
const POLL_MS = 5;

/**
 * @param row `dashed`, `appProgram`, `commit`, `genesis`, `connect`, `keep`: see `onChain`; the
 *   leader is killed after `killAfterStep`; `check(net, height)` throws for any other problem
 * @returns what the table shows
 */
export function served({ check = undefined, killAfterStep = 'prevote', ...chain }) {
  return onChain(chain, async (net, cluster) => {
    await net.untilHeight(FIRST + KILL_AFTER, KILL_AFTER * HEIGHT_MS_MAX);
    const killGapMs = await killLeader(cluster, net, killAfterStep);
    const last = FIRST + HEIGHTS - 1;
    await net.untilHeight(last + 1, HEIGHTS * HEIGHT_MS_MAX);
    await check?.(net, last);
    return { ...flawless(await judge(net, FIRST, last), net), killGapMs };
  });
}

/**
 * Starts a cluster and a chain. Calls `use(net, cluster)` when the chain is at height `FIRST`, and
 * removes both afterwards. An error gets the ends of the cosigners' logs.
 *
 * @param options `connect(net)` makes the cluster and sets the signer of the sentries; `keep`
 *   leaves homes and logs; the rest is for `Net.create`
 */
export function onChain({ connect = dialled('tcp'), ...chain }, use) {
  return onNet(chain, async (net, adopt) => {
    const cluster = adopt(await connect(net));
    await cluster.startAll();
    await net.start();
    await net.untilHeight(FIRST, WARM_UP_MS_MAX);
    return use(net, cluster);
  });
}

/**
 * The same for a row that starts everything itself, in `use(net, adopt)`. It passes its cluster
 * through `adopt`, so that the cluster is removed too.
 */
export async function onNet({ keep = false, ...chain }, use) {
  const net = Net.create({ ...chain, ports: await Net.freePorts() });
  /** @type {Cluster} */
  let cluster;
  let stopped;
  const stop = () => {
    stopped ??= net.stop({ keep }).then(() => cluster?.stop({ keep }));
    return stopped;
  };
  // After a signal, the run ends without waiting for the row.
  onEnd(stop);
  try {
    return await use(net, (made) => {
      cluster = made;
      return made;
    });
  } catch (error) {
    const logs = cluster?.names.map((name) => `--- ${name}\n${tail(cluster, name)}`).join('\n') ?? '';
    throw new Error(`${error.message}\n${logs}`, { cause: error });
  } finally {
    await stop();
  }
}

/**
 * Kills the leader as soon as it has signed at a step. First waits until another cosigner serves at
 * least one sentry.
 *
 * After a prevote, the next request is the one for the precommit, so the sentry notices the kill at
 * once. After a precommit, the node is idle until the next height, and only then notices that its
 * connection is gone.
 *
 * A sentry whose signer dies needs 0.2 to 0.5 s: two or three tries and a new connection. These are
 * constants of the node, and a short timeout_commit does not allow that much. So another cosigner
 * has to serve the other sentry.
 *
 * @returns ms from the kill until another leader has signed something new
 */
async function killLeader(cluster, net, step) {
  let leader;
  let before;
  await cluster.until(
    async () => {
      // A leader without a sentry hands over by itself.
      if (leader === undefined) {
        const found = await cluster.untilLeader();
        if (!(await eachServed(cluster, found))) return false;
        leader = found;
      }
      const status = await cluster.status(leader);
      if (status?.role !== 'leader') leader = undefined;
      before = status?.chains[0];
      return leader !== undefined && before?.step === step;
    },
    `a ${step}, while each sentry is served, and not all by the leader`,
    POLL_MS,
  );
  await cluster.kill(leader);
  const killedMs = performance.now();
  const others = cluster.names.filter((name) => name !== leader);
  let takeoverMs;
  let killGapMs;
  await cluster.until(
    async () => {
      for (const name of others) {
        const status = await cluster.status(name);
        if (status?.role !== 'leader') continue;
        takeoverMs ??= Math.round(performance.now() - killedMs);
        if (mark(status.chains[0]) <= mark(before)) continue;
        killGapMs = Math.round(performance.now() - killedMs);
        return true;
      }
      return false;
    },
    'a signature under another leader',
    POLL_MS,
  );
  console.log(
    `   height ${before.height}: kill -9 of ${leader}, leader, serving ${sentriesOf(before)} of the sentries; another leader after ${takeoverMs} ms, its first signature after ${killGapMs} ms`,
  );
  await net.untilHeight(Number(before.height) + RESTART_AFTER, RESTART_AFTER * HEIGHT_MS_MAX);
  cluster.start(leader);
  await cluster.untilReady(leader);
  return killGapMs;
}

/** Whether each sentry has a signer, and not all of them have the leader. */
export async function eachServed(cluster, leader) {
  const statuses = await Promise.all(cluster.names.map((name) => cluster.status(name)));
  const served = statuses.map((status) => (status === undefined ? 0 : sentriesOf(status.chains[0])));
  const all = served.reduce((sum, each) => sum + each, 0);
  return all === SENTRIES.length && served[cluster.names.indexOf(leader)] < all;
}

/** Number of sentries that the cosigner serves. */
function sentriesOf({ nodes }) {
  return nodes.filter(({ connected }) => connected).length;
}

/** Height, round and step as one number, to be compared. */
function mark({ height, round, step }) {
  return Number(height) * 1000 + round * 10 + ['proposal', 'prevote', 'precommit'].indexOf(step);
}

function tail(cluster, name) {
  return cluster.log(name).split('\n').slice(-8).join('\n');
}

/** A cluster with the key of the first validator. @param options - more for `Cluster.create` */
export function clusterFor({ chainId, keyFile }, options) {
  return Cluster.create({ chainId, keyFile, heightJump: HEIGHT_JUMP, ...options });
}

/** The cluster dials the sentries: tcp or unix. `flagsOf(net)`: more for `cluster create`. */
export function dialled(transport, flagsOf = () => []) {
  return (net) => clusterFor(net, { nodes: listenForSigner(net, transport), more: flagsOf(net) });
}

/** Sets `priv_validator_laddr` of the sentries. Returns the addresses. */
export function listenForSigner(net, transport = 'tcp') {
  const addresses = SENTRIES.map((at) => net.signerAddress(at, transport));
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index]);
  return addresses;
}

/**
 * Makes a cluster over noise://. Each sentry accepts only one cosigner, by its peer id, and each
 * cosigner only one node. So each sentry has its own cosigner, and the third cosigner has no
 * sentry.
 */
export async function noise(net) {
  const names = ['alpha', 'beta'];
  const nodesOf = Object.fromEntries(names.map((name, index) => [name, [net.noiseAddress(SENTRIES[index])]]));
  const cluster = await Cluster.create({
    chainId: net.chainId,
    nodesOf,
    keyFile: net.keyFile,
    heightJump: HEIGHT_JUMP,
  });
  for (const [index, name] of names.entries()) {
    const { stdout, stderr, status } = cluster.run(name, 'keys', 'show', '--node-identity', '--output', 'json');
    if (status !== 0) throw new Error(`keys show failed (${status}): ${stderr}`);
    const { peerId } = JSON.parse(stdout);
    const address = net.signerAddress(SENTRIES[index], 'noise').replace('noise://', `noise://${peerId}@`);
    net.setSigner(SENTRIES[index], address);
  }
  return cluster;
}

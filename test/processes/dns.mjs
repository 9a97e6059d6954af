// Real cosigners and the system's resolver, while DNS is slow or down. The script runs itself again
// in a network and a mount namespace of its own. There, resolv.conf names two mock name servers on
// loopback, and nothing else can be reached. `--inside` is only for that second run.

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { Cluster } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { startNameServer } from '../support/name-server.mjs';
import { checkProgram, onEnd, pass, skip, suite, temporaryDirectory } from '../support/suite.mjs';

const [FIRST, SECOND] = ['127.0.0.53', '127.0.0.54'];
const ETC = {
  'resolv.conf': `search lab.test\nnameserver ${FIRST}\nnameserver ${SECOND}\n`,
  'nsswitch.conf': 'hosts: files dns\n',
  hosts: '127.0.0.1 localhost beta\n',
};
/** nscd would answer from outside the namespace. */
const SET_UP = `ip link set lo up && for file in ${Object.keys(ETC).join(' ')}; do mount --bind "$0/$file" "/etc/$file" || exit; done &&
  { [ ! -d /run/nscd ] || mount -t tmpfs none /run/nscd; } && exec "$@"`;
const CHAIN_ID = 'dns-1';
const NODE_PORT = 26659;
const DEAD = ['dead-1', 'dead-2', 'dead-3'];
const LOG_LINES_SHOWN = 15;

const { flags } = suite({ parts: ['the cluster signs while DNS is slow or down'], flags: { inside: false } });
await (flags.inside ? story() : inNamespaces());

async function inNamespaces() {
  const etc = temporaryDirectory('dns');
  for (const [file, text] of Object.entries(ETC)) writeFileSync(join(etc, file), text);
  const args = ['--map-root-user', '--net', '--mount', 'sh', '-c', SET_UP, etc];
  if (spawnSync('unshare', [...args, 'true']).status !== 0)
    return skip('dns', 'it needs Linux with user namespaces, unshare, mount and ip');
  await checkProgram('the story in its namespaces', [
    'unshare',
    ...args,
    process.execPath,
    import.meta.filename,
    '--inside',
  ]);
}

async function story() {
  // Nothing listens at the first address of either name.
  const records = new Map([
    ['sentry.lab.test', ['127.0.0.9', '127.0.0.2']],
    ['gamma.lab.test', ['127.0.0.9', '127.0.0.1']],
  ]);
  let silent = [FIRST];
  const serve = (server) =>
    startNameServer(server, (name) =>
      silent.includes(server) || name.startsWith('dead-') ? 'silent' : records.get(name),
    );
  const startServers = () => Promise.all([FIRST, SECOND].map(serve));
  let closers = await startServers();
  const closeServers = () => closers.splice(0).map((close) => close());
  const nodes = [...DEAD, 'sentry'].map((host) => `tcp://${host}:${NODE_PORT}`);
  const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN_ID, nodes }));
  dialPeersByName(cluster);
  let node;
  let height = 0n;
  const restartNodeAndVote = async (address) => {
    await node?.stop();
    const options = {
      listen: `tcp://${address}:${NODE_PORT}`,
      chainId: CHAIN_ID,
      connectionWaitMs: 60_000,
      retries: 1,
    };
    node = new TestNode(options, { clock: systemClock, randomBytes });
    await node.start();
    const timestamp = { seconds: 1n, nanos: 0 };
    const { kind } = await node.signVote({
      type: 'prevote',
      height: ++height,
      round: 0,
      blockId: undefined,
      timestamp,
    });
    if (kind !== 'signed') throw new Error(`the vote at height ${height} was ${kind}`);
  };
  const allPeersConnect = () =>
    cluster.until(
      async () => (await cluster.status('gamma'))?.peers.every(({ connected }) => connected) === true,
      'alpha and beta to reach gamma',
    );
  // One cosigner that knows the address is enough for a signature. But gamma forgets it when it
  // restarts, and the lookups of the others may still be on their way when the name servers go.
  const allKnowSentry = async () => {
    for (const name of cluster.names) {
      const tried = async () => JSON.stringify(await cluster.status(name))?.includes(`127.0.0.2:${NODE_PORT}`);
      await cluster.until(tried, `${name} to learn the address of sentry`);
    }
  };
  onEnd(closeServers);
  onEnd(() => node?.stop());
  onEnd((hasFailed) => hasFailed && describe(cluster));
  await step('with a dead first name server and three names without an answer, the cluster signs', async () => {
    await cluster.startAll();
    await allPeersConnect();
    await allKnowSentry();
    await restartNodeAndVote('127.0.0.2');
  });
  silent = [FIRST, SECOND];
  await step('with silent name servers, a restarted node gets a signature', () => restartNodeAndVote('127.0.0.2'));
  await step('with silent name servers, a restarted cosigner is reached', async () => {
    await cluster.kill('gamma');
    cluster.start('gamma');
    await allPeersConnect();
  });
  await step('the status names DNS for the names without an answer', async () => {
    const isDns = (each) => each.failures.timeout === 0 && /^DNS_FAILED/.test(each.lastFailure?.error);
    const named = async () => (await cluster.status('alpha'))?.chains[0].nodes.filter(isDns).length >= DEAD.length;
    await cluster.until(named, 'DNS_FAILED in the status of alpha');
  });
  closeServers();
  await step('with closed name servers, a restarted node gets a signature', async () => {
    await node.stop();
    const failed = async () => JSON.stringify(await cluster.status('alpha')).includes('lookup of sentry fails');
    await cluster.until(failed, 'a lookup that fails');
    await restartNodeAndVote('127.0.0.2');
  });
  silent = [];
  records.set('sentry.lab.test', ['127.0.0.3']);
  closers = await startServers();
  await step('a node that moved gets a signature, beside the names without an answer', () =>
    restartNodeAndVote('127.0.0.3'),
  );
  await step('a cosigner stops while lookups hang, and leaves no process', () => ends(cluster, 'alpha', 'SIGTERM'));
  await step('a killed cosigner leaves no process', () => ends(cluster, 'beta', 'SIGKILL'));
}

/** Why a node has no signer is known only to the cosigners. */
async function describe(cluster) {
  for (const name of cluster.names) {
    console.log(`--- ${name}`);
    for (const node of (await cluster.status(name))?.chains[0].nodes ?? []) console.log(JSON.stringify(node));
    console.log(cluster.log(name).trimEnd().split('\n').slice(-LOG_LINES_SHOWN).join('\n'));
  }
}

/** beta's name is in /etc/hosts, and gamma's needs the search domain. */
function dialPeersByName(cluster) {
  for (const name of ['alpha', 'beta']) {
    const file = join(cluster.home(name), 'quorumsign.yaml');
    const portOf = (peer) => new RegExp(`name: "${peer}",.*?127.0.0.1:(\\d+)`).exec(readFileSync(file, 'utf8'))[1];
    const peers = ['beta', 'gamma'].filter((peer) => peer !== name).map((peer) => `${peer}: "${peer}:${portOf(peer)}"`);
    appendFileSync(file, `\npeers: { ${peers.join(', ')} }\n`);
  }
}

async function ends(cluster, name, signal) {
  const child = cluster.processes.get(name);
  const helpers = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && parentOf(pid) === child.pid);
  if (helpers.length !== 1) throw new Error(`${name} has ${helpers.length} child processes instead of one`);
  child.kill(signal);
  const [code] = await once(child, 'exit');
  if (signal === 'SIGTERM' && code !== 0) throw new Error(`${name} ended with ${code}`);
  await cluster.until(() => parentOf(helpers[0]) === undefined, `the child of ${name} to end`);
}

/** Undefined if the process has ended, even if nobody has collected it. */
function parentOf(pid) {
  try {
    const [state, parent] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ');
    return state === 'Z' ? undefined : Number(parent);
  } catch {
    return undefined;
  }
}

async function step(title, run) {
  const startMs = performance.now();
  await run();
  pass(`${title} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
}

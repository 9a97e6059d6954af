// Real cosigners and the system's resolver, while DNS is slow or down. The script runs itself again
// in a network and a mount namespace of its own. There, resolv.conf names two mock name servers on
// loopback, and nothing else can be reached. `--inside` is only for that second run.

import { equal } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../support/cluster.mjs';
import { expectPrevote, stopGracefully } from '../support/cosigner-steps.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { startNameServer } from '../support/name-server.mjs';
import { checkProgram, onEnd, pass, skip, suite, temporaryDirectory } from '../support/suite.mjs';
import { testNode } from '../support/validator.mjs';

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
  const unshare = ['--map-root-user', '--net', '--mount', 'sh', '-c', SET_UP, etc];
  if (spawnSync('unshare', [...unshare, 'true']).status !== 0)
    return skip('dns', 'it needs Linux with user namespaces, unshare, mount and ip');
  await checkProgram('the story', ['unshare', ...unshare, process.execPath, import.meta.filename, '--inside']);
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
    node = testNode(CHAIN_ID, { listen: `tcp://${address}:${NODE_PORT}`, connectionWaitMs: 60_000, retries: 1 });
    await node.start();
    await expectPrevote(node, ++height, 'signed');
  };
  const untilStatus = (name, what, holds) =>
    cluster.until(() => cluster.status(name).then((status) => status && holds(status)), `${what} on ${name}`);
  const untilSays = (name, text) => untilStatus(name, text, (status) => JSON.stringify(status).includes(text));
  const untilGammaIsReached = () =>
    untilStatus('gamma', 'all peers', ({ peers }) => peers.every((peer) => peer.connected));
  onEnd(closeServers);
  onEnd(() => node?.stop());
  onEnd((hasFailed) => hasFailed && describe(cluster));

  await cluster.startAll();
  await untilGammaIsReached();
  // One cosigner that knows the address is enough for a signature. But gamma forgets it when it
  // restarts, and the lookups of the others may still be on their way when the name servers go.
  for (const name of cluster.names) await untilSays(name, `127.0.0.2:${NODE_PORT}`);
  await restartNodeAndVote('127.0.0.2');
  pass('with a dead first name server and three names without an answer, the cluster signs');

  silent = [FIRST, SECOND];
  await restartNodeAndVote('127.0.0.2');
  await cluster.kill('gamma');
  cluster.start('gamma');
  await untilGammaIsReached();
  pass('with silent name servers, a restarted node gets a signature, and a restarted cosigner is reached');
  const isDns = (each) => each.failures.timeout === 0 && /^DNS_FAILED/.test(each.lastFailure?.error);
  await untilStatus('alpha', 'DNS_FAILED', ({ chains }) => chains[0].nodes.filter(isDns).length >= DEAD.length);
  pass('the status names DNS for the names without an answer');

  closeServers();
  await node.stop();
  await untilSays('alpha', 'lookup of sentry fails');
  await restartNodeAndVote('127.0.0.2');
  pass('with closed name servers, a restarted node gets a signature');

  silent = [];
  records.set('sentry.lab.test', ['127.0.0.3']);
  closers = await startServers();
  await restartNodeAndVote('127.0.0.3');
  pass('a node that moved gets a signature, beside the names without an answer');

  await leavesNoProcess(cluster, 'alpha', () => stopGracefully(cluster, 'alpha'));
  await leavesNoProcess(cluster, 'beta', () => cluster.kill('beta'));
  pass('a cosigner that is stopped or killed while lookups hang leaves no process');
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
    const portOf = (peer) => new RegExp(`name: "${peer}",.*?127.0.0.1:(\\d+)`).exec(cluster.config(name))[1];
    const peers = ['beta', 'gamma'].filter((peer) => peer !== name).map((peer) => `${peer}: "${peer}:${portOf(peer)}"`);
    cluster.configure(/$/, `\npeers: { ${peers.join(', ')} }\n`, [name]);
  }
}

async function leavesNoProcess(cluster, name, end) {
  const child = cluster.processes.get(name);
  const helpers = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && parentOf(pid) === child.pid);
  equal(helpers.length, 1, `${name} has ${helpers.length} child processes instead of one`);
  await end();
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

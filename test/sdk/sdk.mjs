// A validator's life on a real Cosmos SDK chain, with a real Prometheus and the shipped rules:
// `npm run test:sdk`. `--only STEP` (repeatable) chooses among `steps.mjs`. `--pictures DIR` keeps a
// screenshot of the page in each state.

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Chromium, findChromium } from '../browser/chromium.mjs';
import { Prometheus } from '../monitoring/prometheus.mjs';
import { Cluster, freePorts, HEIGHT_JUMP, program } from '../support/cluster.mjs';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { Operator, say } from './operator.mjs';
import { CHAIN_ID, edit, installNode, NODES, SdkNet } from './sdk-net.mjs';
import { STEPS } from './steps.mjs';

const { only = Object.keys(STEPS), pictures } = parseArgs({
  options: { only: { type: 'string', multiple: true }, pictures: { type: 'string' } },
}).values;
if (!only.every((name) => name in STEPS)) throw new Error(`--only takes ${Object.keys(STEPS).join(', ')}`);
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

const node = installNode();
const monitor = installOnce('prometheus', (made) => fromDebian(made, 'prometheus'));
if (node.reason ?? monitor.reason) {
  console.log(`!! SKIPPED the Cosmos SDK chain: ${node.reason ?? monitor.reason}`);
  process.exit(0);
}
const chromium = findChromium();
if (chromium.program === undefined) console.log(`!! SKIPPED the page of an SDK validator: ${chromium.reason}`);

const net = new SdkNet(join(node.folder, 'sdkd'));
const prometheus = new Prometheus();
let cluster;
let browser;
let hasPassed = false;
try {
  await net.init();
  const firstKey = await moveKeyToCluster();
  await prometheus.start(join(monitor.folder, 'usr/bin/prometheus'));
  browser = chromium.program && (await Chromium.start(chromium.program));
  await cluster.startAll();
  await net.start(...NODES);
  const operator = new Operator({ net, cluster, prometheus, browser, pictures });
  await operator.seesVotes();
  prometheus.setTargets(
    'sdk',
    [...cluster.httpPorts.values()].map((port) => ({ port, job: 'quorumsign' })),
  );
  await operator.untilSeries('count(quorumsign_validator_state{state="active"} == 1) == 3');
  for (const [name, step] of Object.entries(STEPS).filter(([each]) => only.includes(each))) {
    say(`== ${name}`);
    await step({ net, cluster, prometheus, operator, firstKey });
  }
  const problems = [...operator.problems, ...(await prometheus.brokenRules()), ...(browser?.complaints ?? [])];
  for (const each of problems) console.log(`!! ${each}`);
  hasPassed = problems.length === 0;
} finally {
  await Promise.all([net.stop(...NODES), prometheus.stop(), browser?.stop(), cluster?.stop({ keep: !hasPassed })]);
  if (hasPassed) rmSync(net.directory, { recursive: true });
  else console.log(`kept: ${net.directory}`);
  say(`a validator's life on the Cosmos SDK: ${hasPassed ? 'ok' : 'FAILED'}`);
  process.exitCode = hasPassed ? 0 : 1;
}

/** The node and the gentx get their ids and keys from the commands that the manual names. */
async function moveKeyToCluster() {
  const keyFile = net.config('ours', 'priv_validator_key.json');
  const key = JSON.parse(readFileSync(keyFile, 'utf8'));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const nodeId = `${execFileSync(program, ['keys', 'node-id', net.config('ours', 'node_key.json')])}`.trim();
  cluster = await Cluster.create({
    chainId: CHAIN_ID,
    keyFile,
    nodes: [`noise://${nodeId}@${address}`],
    heightJump: HEIGHT_JUMP,
    more: ['ours', 'first'].flatMap((name) => ['--rpc', net.url(name)]),
  });
  rmSync(keyFile);
  // On a busy machine, the default would have the cosigners elect all the time.
  for (const name of cluster.names)
    edit(join(cluster.home(name), 'quorumsign.yaml'), (text) => text.replace('election: 300ms', 'election: 1500ms'));
  // A node accepts one peer id, so the cosigners share theirs.
  const identityOf = (name) => join(cluster.home(name), 'tls', 'node-identity.key');
  for (const name of ['beta', 'gamma']) copyFileSync(identityOf('alpha'), identityOf(name));
  const { peerId } = JSON.parse(await cluster.must('alpha', 'keys', 'show', '--node-identity', '-o', 'json'));
  await net.makeGenesis({
    pubkey: await cluster.must('alpha', 'keys', 'pubkey'),
    laddr: `noise://${peerId}@${address}`,
  });
  return key;
}

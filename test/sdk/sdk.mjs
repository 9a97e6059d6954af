// A validator's life on a real Cosmos SDK chain, with a real Prometheus and the shipped rules:
// `node test/sdk/sdk.mjs`. `--only STEP` (repeatable) chooses among `steps.mjs`. `--pictures DIR` keeps a
// screenshot of the page in each state.

import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Chromium, findChromium } from '../browser/chromium.mjs';
import { Prometheus } from '../monitoring/prometheus.mjs';
import { Cluster, freePorts, HEIGHT_JUMP, program } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { checkNone, onEnd, skip, skipAllIf, suite } from '../support/suite.mjs';
import { Operator, say } from './operator.mjs';
import { CHAIN_ID, edit, installNode, NODES, SdkNet } from './sdk-net.mjs';
import { STEPS } from './steps.mjs';

const { flags, chosen } = suite({ parts: Object.keys(STEPS), flags: { pictures: undefined } });
const { pictures } = flags;
if (pictures !== undefined) mkdirSync(pictures, { recursive: true });

const node = installNode();
const monitor = installOnce('prometheus', (made) => fromDebian(made, 'prometheus'));
await skipAllIf('the Cosmos SDK chain', node.reason ?? monitor.reason);
const chromium = findChromium();
if (chromium.program === undefined) skip('the page of an SDK validator', chromium.reason);

const net = new SdkNet(join(node.folder, 'sdkd'));
onEnd((hasFailed) => (hasFailed ? console.log(`kept: ${net.directory}`) : rmSync(net.directory, { recursive: true })));
onEnd(() => net.stop(...NODES));
const prometheus = stopAtEnd(new Prometheus());
let cluster;
onEnd((keep) => cluster?.stop({ keep }));
await net.init();
const firstKey = await moveKeyToCluster();
await prometheus.start(join(monitor.folder, 'usr/bin/prometheus'));
const browser = chromium.program && stopAtEnd(await Chromium.start(chromium.program));
await cluster.startAll();
await net.start(...NODES);
const operator = new Operator({ net, cluster, prometheus, browser, pictures });
await operator.seesVotes();
prometheus.setTargets(
  'sdk',
  [...cluster.httpPorts.values()].map((port) => ({ port, job: 'quorumsign' })),
);
await operator.untilSeries('count(quorumsign_validator_state{state="active"} == 1) == 3');
for (const [name, step] of Object.entries(STEPS).filter(([each]) => chosen.includes(each))) {
  say(`== ${name}`);
  await step({ net, cluster, prometheus, operator, firstKey });
}
checkNone('the operator sees what each step expects', operator.problems);
checkNone('no rule is broken', await prometheus.brokenRules());
if (browser) checkNone('the browser has no complaint', browser.complaints);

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

// What `chains[].rpc` costs, against a mock chain of 180 validators: `node test/bench/rpc.mjs`.
// `--quick` only shows that it runs.

import { fork } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { percentile } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { onEnd, pass, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { buildClient, LEADER, Measured, SMALL } from './measured.mjs';
import { render } from './table.mjs';

const VALIDATORS = 180;
const WATCHED = 'watched-1';
/** The mock signs with the cluster's key. Below a floor that is no second signer. */
const FLOOR = 1_000_000;
const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon'];

const { quick } = suite({ flags: { quick: false } }).flags;
const { privateKey } = generateKeyPairSync('ed25519');
await test('CPU', measureCpu);
await test('requests', measureRequests);
await test('latency', measureLatency);

function show(table) {
  console.log(render(table));
  pass('it was measured');
}

/** In a process of its own, so that the mock's work does not count. */
async function measureCpu() {
  const [warm, counted] = quick ? [10, 20] : [600, 300];
  const { mock } = await startChain(WATCHED, 100);
  const publicKey = Buffer.from(mock.chain.publicKey).toString('hex');
  const child = fork(new URL('rpc-watcher.mjs', import.meta.url), [WATCHED, mock.url, publicKey]);
  onEnd(() => child.kill());
  const after = async (blocks) => {
    const calls = mock.calls.length;
    child.send(blocks);
    const [cpuMs] = await once(child, 'message', { signal: AbortSignal.timeout(blocks * 100 + 60_000) });
    return { block: cpuMs / blocks, commit: cpuMs / (mock.calls.length - calls) };
  };
  // The first look does not count.
  await after(1);
  const found = [await after(warm), await after(counted)];
  const rows = [
    { what: 'CPU of all threads for a commit that is read', unit: 'ms', found: found.map(({ commit }) => commit) },
    { what: 'for a block, with all its requests', unit: 'ms', found: found.map(({ block }) => block) },
  ];
  const columns = [`first ${warm} blocks`, `next ${counted}`];
  show({ title: `Watching ${VALIDATORS} validators (goal: 3 ms a commit)`, columns, rows });
}

async function measureRequests() {
  const [blockMs, blocks] = quick ? [500, 10] : [1000, 80];
  const found = [];
  for (const size of [3, 5]) {
    const { mock, pause } = await startChain(WATCHED, blockMs);
    const cluster = await Cluster.create({ chainId: 'idle-1', names: NAMES.slice(0, size), threshold: (size + 1) / 2 });
    stopAtEnd(cluster);
    await addWatched(cluster, mock);
    for (const name of cluster.names) setRpc(cluster, name, mock);
    await cluster.startAll();
    // The first look does not count.
    await sleep(5000);
    const [height, calls] = [mock.chain.height, mock.calls.length];
    await sleep(blocks * blockMs);
    found.push((mock.calls.length - calls) / (mock.chain.height - height));
    // The next size has the machine to itself.
    await cluster.stop();
    pause();
  }
  const rows = [{ what: `to one endpoint, with blocks of ${blockMs} ms`, unit: 'for a block', found }];
  show({ title: 'Requests (goal: at most 3 for each cosigner)', columns: ['3 cosigners', '5 cosigners'], rows });
}

/** Three clusters are asked in turn. The two without `rpc` show the noise. */
async function measureLatency() {
  const client = buildClient();
  const chains = [await startChain(WATCHED, 1000), await startChain('bench-1', 1000, 'outside')];
  const clusters = [];
  for (const hasRpc of [false, true, false]) {
    const measured = await whileAsked(clusters, Measured.start({ ...SMALL, client }));
    clusters.push({ measured, took: [] });
    await whileAsked(clusters, reloadWith(measured.cluster, chains, hasRpc));
  }
  for (let turn = quick ? 1 : 10; turn > 0; turn--)
    for (const { measured } of clusters) await measured.ask(0, 50, [LEADER]);
  for (let turn = quick ? 2 : 30; turn > 0; turn--)
    for (const { measured, took } of clusters) took.push(...(await measured.ask(25, 40, [LEADER]))[LEADER]);
  if (chains.some(({ mock }) => mock.calls.length === 0)) throw new Error('the cluster with rpc has not polled');
  const rows = [0.5, 0.9, 0.99].map((part) => ({
    what: `a vote every 25 ms, p${part * 100}`,
    unit: 'ms',
    found: clusters.map(({ took }) => percentile(took, part)),
  }));
  const columns = ['without rpc', 'with rpc', 'without, again'];
  show({ title: 'Signing, 2-of-3, two chains watched', columns, rows });
}

async function reloadWith(cluster, chains, hasRpc) {
  await addWatched(cluster, chains[0].mock);
  for (const name of cluster.names) {
    // The floor comes first, because the gate refuses one so far above a live endpoint.
    await cluster.must(name, 'config', 'reload');
    if (hasRpc) for (const { mock } of chains) setRpc(cluster, name, mock);
    await cluster.must(name, 'config', 'reload');
  }
}

/** The client sends no pings, and a cosigner hangs up on a silent node. */
async function whileAsked(clusters, work) {
  let isDone = false;
  const ended = Promise.allSettled([work]).then(() => {
    isDone = true;
  });
  while (!isDone) {
    for (const { measured } of clusters) await measured.ask(0, 1, [LEADER]);
    await Promise.race([ended, sleep(500)]);
  }
  return await work;
}

/** @param {import('../support/mock-rpc.mjs').MockInclusion} inclusion */
async function startChain(chainId, blockMs, inclusion = 'signed') {
  const chain = new MockChain({ chainId, validators: VALIDATORS, privateKey });
  chain.addPast(30, blockMs, inclusion);
  const mock = await new MockEndpoint(chain).listen();
  const timer = setInterval(() => chain.add(inclusion), blockMs);
  const pause = () => clearInterval(timer);
  onEnd(() => mock.close());
  onEnd(pause);
  return { mock, pause };
}

async function addWatched(cluster, { chain: { address, publicKey } }) {
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url');
  const key = {
    address,
    pub_key: { type: 'tendermint/PubKeyEd25519', value: Buffer.from(publicKey).toString('base64') },
    priv_key: { type: 'tendermint/PrivKeyEd25519', value: Buffer.concat([seed, publicKey]).toString('base64') },
  };
  const keyFile = join(temporaryDirectory('bench'), 'priv_validator_key.json');
  writeFileSync(keyFile, JSON.stringify(key), { mode: 0o600 });
  await cluster.addChain(WATCHED, [], keyFile);
  for (const name of cluster.names)
    configure(cluster, name, (text) => text.replace(/floor: "0"(\n.*\n {4}nodes:)/, `floor: "${FLOOR}"$1 []`));
}

function setRpc(cluster, name, { chain, url }) {
  const entry = new RegExp(`^ {2}- chainId: "?${chain.chainId}"?\n`, 'm');
  configure(cluster, name, (text) => text.replace(entry, `$&    rpc: ["${url}"]\n`));
}

function configure(cluster, name, change) {
  const file = join(cluster.home(name), 'quorumsign.yaml');
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

// What a relay adds for one chain with a block a second. Two nodes of one cluster take turns, half a block
// apart: one through the relay, and one at the cosigner that the relay asks. They are test nodes, because
// the relay's work includes the request for the key after each commit.

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { percentile } from '../../support/checker.mjs';
import { Cluster, sleep } from '../../support/cluster.mjs';
import { stopAtEnd } from '../../support/fixture.mjs';
import { RelayProcess } from '../../support/relay.mjs';
import { temporaryDirectory } from '../../support/suite.mjs';
import { blockOf, testNode } from '../../support/validator.mjs';
import { lead, NAMES } from '../fleet-cluster.mjs';
import { EXTENSION_BYTES } from '../nodes.mjs';
import { cpuMs, residentMiB } from '../usage.mjs';
import { BLOCK_MS, fixed } from './cells.mjs';

const CHAIN = 'relayed-1';
/** Between two requests of a block. */
const STEP_MS = 50;
/** Blocks without a pause. A relay runs for months, so its code is compiled. */
const WARM_UP_MS = 25_000;

/** @param {import('./cells.mjs').Options} options */
export async function relayed({ quick }) {
  const nodes = new Map(['relay', ...NAMES].map((name) => [name, testNode(CHAIN, { extensionsEnabled: true })]));
  for (const node of nodes.values()) await stopAtEnd(node).start();
  const home = join(temporaryDirectory('bench'), 'relay');
  const relay = stopAtEnd(await RelayProcess.create({ home, chainId: CHAIN, node: nodes.get('relay').address }));
  const nodesOf = Object.fromEntries(NAMES.map((name) => [name, [nodes.get(name).address]]));
  const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN, nodes: [relay.address], nodesOf }));
  await relay.serve(cluster);
  await cluster.startAll();

  let height = 0n;
  const warmMs = performance.now() + (quick ? 1000 : WARM_UP_MS);
  while (performance.now() < warmMs) await block(nodes.get('relay'), ++height, 0);
  await lead(cluster, (await relay.status()).asks);
  await sleep(BLOCK_MS);
  const before = await relay.status();
  const { pid } = relay.child;
  const watchdog = { pid: Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')) };
  const [cpuBeforeMs, sinceMs] = [cpuMs([relay.child, watchdog]), performance.now()];
  const [through, direct] = [[], []];
  let { asks } = before;
  for (let turn = 1; turn <= 2 * (quick ? 10 : 120); turn++) {
    const isRelayed = turn % 2 === 1;
    const tookMs = await block(nodes.get(isRelayed ? 'relay' : asks), ++height, STEP_MS);
    (isRelayed ? through : direct).push(...tookMs);
    // As often as a Prometheus would look.
    if (turn % 30 === 0) ({ asks } = await relay.status());
    await sleep(Math.max(0, sinceMs + (turn * BLOCK_MS) / 2 - performance.now()));
  }
  const cpu = (100 * (cpuMs([relay.child, watchdog]) - cpuBeforeMs)) / (performance.now() - sinceMs);
  const twice = (100 * ((await relay.status()).repeatedRequests - before.repeatedRequests)) / through.length;
  const [ours, without] = [through, direct].map((each) => percentile(each, 0.5));
  const [resident, own] = [residentMiB(relay.child), anonymousMiB(watchdog)];
  return [
    {
      what: 'a relay: p50 with and without it, ms',
      ours: `${fixed(ours)}, ${fixed(without)}`,
      goal: '≤ 1 more',
      isMet: ours - without <= 1,
    },
    {
      what: 'a relay and its watchdog: MiB',
      ours: `${fixed(resident)} + ${fixed(own)}`,
      goal: '< 80',
      isMet: resident + own < 80,
    },
    { what: 'a relay and its watchdog: % of a CPU', ours: cpu.toFixed(2), goal: '< 1', isMet: cpu < 1 },
    { what: 'a relay: % of votes asked twice', ours: fixed(twice), goal: '< 2', isMet: twice < 2 },
  ];
}

/** @returns the times of the two votes */
async function block(node, height, pauseMs) {
  const tookMs = [];
  const timestamp = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };
  for (const step of [{ type: 'prevote' }, { type: 'precommit', extension: randomBytes(EXTENSION_BYTES) }]) {
    const sinceMs = performance.now();
    const answer = await node.signVote({ ...step, height, round: 0, blockId: blockOf(height), timestamp });
    if (answer.kind !== 'signed') throw new Error(`height ${height}: ${answer.description}`);
    tookMs.push(performance.now() - sinceMs);
    if (pauseMs > 0) await sleep(pauseMs);
  }
  await node.getPublicKey();
  return tookMs;
}

/** The rest of the watchdog's resident memory is Node's own program, which the relay has counted. */
function anonymousMiB({ pid }) {
  return Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
}

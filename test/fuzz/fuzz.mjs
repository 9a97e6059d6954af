// Fuzzes every port of a real 2-of-3 cluster under one seed. `--only TARGET` is repeatable. Each target runs for
// `--minutes M` (default 1), or for `--cases N`, which may take ten minutes. Meanwhile an honest node asks for a vote
// every 200 ms. Exit code 0 only if nothing crashed, hung or grew, and no forbidden signature left.

import { sleep } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { check, checkNone, number, onEnd, refuse, suite, whole } from '../support/suite.mjs';
import { testNode } from '../support/validator.mjs';
import { runBackup } from './backup-target.mjs';
import { CANARY, createFuzzedCluster, publicKeyOf } from './cluster.mjs';
import { runCosigner } from './cosigner-target.mjs';
import { GRPC_TARGETS, planGrpc, runGrpc } from './grpc-targets.mjs';
import { planHttp, runHttp } from './http-target.mjs';
import { Oracle } from './oracle.mjs';
import { planPeer, runPeer } from './peer-target.mjs';
import { unfoundFaults } from './planted.mjs';
import { planRaw, RAW_TARGETS, runRaw } from './raw-targets.mjs';
import { runRelay } from './relay-target.mjs';
import { runRpc } from './rpc-target.mjs';
import { Sizes } from './sizes.mjs';
import { Target } from './target.mjs';
import { ANSWER_MS_MAX, Canary, ownFaults } from './watch.mjs';

/** A target fails if its cases take longer, so that one which gets no further ends. */
const CASES_MINUTES_MAX = 10;
/** For each target: `plan` runs before the cluster is made, and `run` attacks the cluster. */
const TARGETS = {
  ...Object.fromEntries(RAW_TARGETS.map((name) => [name, { plan: planRaw, run: runRaw, signs: true }])),
  ...Object.fromEntries(GRPC_TARGETS.map((name) => [name, { plan: planGrpc, run: runGrpc, signs: true }])),
  peer: { plan: planPeer, run: (target, plan, _chainId, goesOn) => runPeer(target, plan, cluster, goesOn) },
  cosigner: { run: (target) => runCosigner(target, minutes) },
  relay: { run: (target, _plan, chainId) => runRelay(target, chainId, minutes) },
  rpc: { run: (target, _plan, _chainId, goesOn) => runRpc(target, goesOn), reads: true },
  backup: { run: (target, _plan, _chainId, goesOn) => runBackup(target, cluster, goesOn), reads: true },
  http: { plan: planHttp, run: (target, _plan, _chainId, goesOn) => runHttp(target, cluster, goesOn) },
};
const { flags, chosen: names } = suite({
  parts: Object.keys(TARGETS),
  flags: {
    minutes: number('a number above 0', (value) => value > 0),
    cases: whole(1),
    seed: whole(0, Date.now() % 1_000_000),
    keep: false,
  },
});
if (flags.cases !== undefined && flags.minutes !== undefined) refuse('expected --minutes or --cases, found both');
/** Growth is judged over these minutes, so a number of cases has none. */
const { seed, minutes = flags.cases === undefined ? 1 : 0 } = flags;
const budget = { cases: flags.cases ?? Infinity, minutes: minutes || CASES_MINUTES_MAX };

checkNone('the oracle finds every planted fault, and no other', unfoundFaults());
const canaryNode = testNode(CANARY);
await canaryNode.start();
const plans = Object.fromEntries(
  await Promise.all(names.map(async (name) => [name, await TARGETS[name].plan?.(name)])),
);
const nodes = Object.fromEntries(
  names.filter((name) => TARGETS[name].signs).map((name) => [`fuzz-${name}`, plans[name].nodes]),
);
for (const plan of Object.values(plans)) onEnd(() => plan?.close());
const cluster = await createFuzzedCluster(canaryNode.address, nodes);
onEnd((hasFailed) => cluster.stop({ keep: flags.keep || hasFailed }));
const canary = stopAtEnd(new Canary(stopAtEnd(canaryNode)));
console.log(`seed ${seed}, ${minutes > 0 ? `${minutes} minutes` : `${budget.cases} cases`}: ${names.join(', ')}`);
await cluster.startAll();
await run();

/**
 * Runs a target. If its port is gone, the target reports the error, and the logs of the processes
 * say why.
 */
async function runTarget(target, goesOn) {
  const { run } = TARGETS[target.name];
  await run(target, plans[target.name], `fuzz-${target.name}`, goesOn).catch((error) =>
    target.blame(target.cases, error.stack),
  );
}

async function run() {
  canary.start();
  await sleep(1000);
  const sizes = new Sizes(new Map(cluster.processes));
  const targets = names.map((name) => {
    const oracle = TARGETS[name].signs ? new Oracle(`fuzz-${name}`, publicKeyOf(cluster, `fuzz-${name}`)) : undefined;
    return new Target(name, seed, oracle, budget);
  });
  const running = new Set(names);
  // The liar's cluster and the relay start and end later. Nodes that left before them would raise the alarm for silence.
  const waitsForLate = () => running.has('cosigner') || running.has('relay');
  const runs = targets.map(async (target) => {
    const hasBudget = target.begin();
    await runTarget(target, () => (hasBudget() || waitsForLate()) && sizes.alive);
    running.delete(target.name);
  });
  const goesOn = () => running.size > 0 && sizes.alive;
  await Promise.all([sizes.watch(goesOn), followMarks(targets, goesOn), ...runs]);
  await sizes.quiet();
  await canary.stop();

  for (const target of targets) report(target);
  console.log(`canary   ${canary.summary()}`);
  checkNone(`every vote of the honest node is signed within ${ANSWER_MS_MAX} ms`, canary.wrong);
  checkNone('all processes live', sizes.alive ? [] : cluster.names.map((name) => cluster.log(name).slice(-1000)));
  for (const { name, line, wrong } of sizes.report(minutes)) {
    console.log(`${name.padEnd(8)} ${line}; ${(cluster.log(name).length / 1024).toFixed(0)} KiB of log`);
    checkNone(`${name} is as large as before`, wrong);
    checkNone(`${name} logs no fault of its own`, ownFaults(cluster.log(name)));
  }
}

/**
 * Asks the status, because a refusal over gRPC names the mark in compressed headers, which the fuzzer does not read.
 * Only the cosigners that have signed have that mark.
 */
async function followMarks(targets, goesOn) {
  while (goesOn()) {
    const statuses = await Promise.all(cluster.names.map((name) => cluster.status(name)));
    for (const { chainId, height } of statuses.flatMap((status) => status?.chains ?? []))
      targets.find(({ name }) => chainId === `fuzz-${name}`)?.oracle.follow(BigInt(height ?? 0));
    await sleep(1000);
  }
}

function report(target) {
  const { name, cases, outcomes, wrong, oracle } = target;
  const { refusal, closed, answer, signature, waited } = outcomes;
  console.log(
    `${name.padEnd(8)} ${cases} cases: ${refusal} refused, ${closed} ended, ${answer} answered, ${signature} signed and verified, ${waited} waited`,
  );
  checkNone(
    `${name}: nothing wrong`,
    wrong.map((each) => each.slice(0, 2000)),
  );
  check(`${name}: had its cases`, cases >= (flags.cases ?? 1), `only ${cases} in ${budget.minutes} minutes`);
  if (TARGETS[name].reads)
    checkNone(`${name}: some were read, and some refused`, answer > 0 && refusal > 0 ? [] : ['not both']);
  if (oracle !== undefined)
    checkNone(`${name}: some were signed, so that the rest says something`, signature > 0 ? [] : ['none']);
}

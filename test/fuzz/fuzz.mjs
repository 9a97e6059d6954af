// Fuzzes every port of a real 2-of-3 cluster under one seed. `--minutes M` (default 1), `--seed N`,
// `--only TARGET` (repeatable). Meanwhile an honest node asks for a vote every 200 ms. Exit code 0
// only if nothing crashed, hung or grew, and no forbidden signature left.

import { sleep } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { checkNone, onEnd, refuse, suite } from '../support/suite.mjs';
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

/** For each target: `plan` runs before the cluster is made, and `run` attacks the cluster. */
const TARGETS = {
  ...Object.fromEntries(RAW_TARGETS.map((name) => [name, { plan: planRaw, run: runRaw, signs: true }])),
  ...Object.fromEntries(GRPC_TARGETS.map((name) => [name, { plan: planGrpc, run: runGrpc, signs: true }])),
  peer: { plan: planPeer, run: (target, plan, _chainId, goesOn) => runPeer(target, plan, cluster, goesOn) },
  cosigner: { run: (target) => runCosigner(target, minutes * 60_000) },
  relay: { run: (target, _plan, chainId) => runRelay(target, chainId, minutes) },
  rpc: { run: (target, _plan, _chainId, goesOn) => runRpc(target, goesOn), reads: true },
  backup: { run: (target, _plan, _chainId, goesOn) => runBackup(target, cluster, goesOn), reads: true },
  http: { plan: planHttp, run: (target, _plan, _chainId, goesOn) => runHttp(target, cluster, goesOn) },
};
const { flags, chosen: names } = suite({
  parts: Object.keys(TARGETS),
  flags: { minutes: 1, seed: Date.now() % 1_000_000, keep: false },
});
const { minutes, seed } = flags;
if (!(minutes > 0) || !Number.isInteger(seed)) refuse('expected --minutes above 0, and a whole number after --seed');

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
console.log(`seed ${seed}, ${minutes} minutes: ${names.join(', ')}`);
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
  const endMs = performance.now() + minutes * 60_000;
  // The liar's cluster and the relay start and end later. Nodes that left before them would raise the alarm for silence.
  const late = new Set(names.filter((name) => ['cosigner', 'relay'].includes(name)));
  const goesOn = () => (performance.now() < endMs || late.size > 0) && sizes.alive;
  const targets = names.map((name) => {
    const chainId = `fuzz-${name}`;
    return new Target(name, seed, TARGETS[name].signs ? new Oracle(chainId, publicKeyOf(cluster, chainId)) : undefined);
  });
  const runs = targets.map(async (target) => {
    await runTarget(target, goesOn);
    late.delete(target.name);
  });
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

/** Asks the status, because a refusal over gRPC names the mark in compressed headers, which the fuzzer does not read. */
async function followMarks(targets, goesOn) {
  while (goesOn()) {
    const status = await cluster.status(cluster.names[0]);
    for (const { chainId, height } of status?.chains ?? [])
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
  checkNone(`${name}: had cases`, cases > 0 ? [] : ['none; its set-up may need more --minutes']);
  if (TARGETS[name].reads)
    checkNone(`${name}: some were read, and some refused`, answer > 0 && refusal > 0 ? [] : ['not both']);
  if (oracle !== undefined)
    checkNone(`${name}: some were signed, so that the rest says something`, signature > 0 ? [] : ['none']);
}

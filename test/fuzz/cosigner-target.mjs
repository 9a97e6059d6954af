// A lying cosigner. The fuzzer has the files of one of three cosigners, so the other two accept its
// connection. It sends their frames back altered, and also frames that it makes up. While it is
// connected, it may cost them votes. It must not end them, get a double signature, or leave lasting
// damage.

import { randomBytes } from 'node:crypto';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { Cluster, sleep } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { blockOf } from '../support/validator.mjs';
import { AllowedHarm } from './allowed-harm.mjs';
import { CHAIN, LIAR, lieTo } from './liar-link.mjs';
import { VERSIONS } from './peer-target.mjs';
import { Sizes } from './sizes.mjs';
import { ownFaults } from './watch.mjs';

const HONEST = ['beta', 'gamma'];
/** Time for several connections in each protocol version. */
const HALF_MS_MIN = 20_000;
const RECOVERY_MS = 20_000;
/** Errors that an honest cosigner is right to log about altered frames. */
const LIAR_BLAMED = new RegExp(`"peer":"${LIAR}","reason":"(NEWER_RELEASE|.*"msg":"peer refused")`);
/** This error must come when the liar lies about epochs, and never otherwise. */
const blamesEpochLie = (line) =>
  line.includes(`"peer":"${LIAR}"`) && line.includes('"msg":"bad message in the change of epoch"');

/** Each half has a cluster of its own, because a log keeps only a few kinds of errors of one peer apart. */
export async function runCosigner(target, minutes) {
  for (const aboutEpochs of [false, true]) await runHalf(target, minutes / 2, aboutEpochs);
}

async function runHalf(target, minutes, aboutEpochs) {
  const node = new TestNode(
    // Lost votes are given up soon, because the liar may cost some.
    { listen: 'tcp://127.0.0.1:0', chainId: CHAIN, retries: 1, connectionWaitMs: 1000, readTimeoutMs: 3000 },
    { clock: systemClock, randomBytes: (length) => Uint8Array.from(randomBytes(length)) },
  );
  await node.start();
  const cluster = await Cluster.create({ chainId: CHAIN, nodesOf: { beta: [node.address], gamma: [node.address] } });
  const checker = new ContestingChecker();
  const harm = new AllowedHarm();
  const votes = { height: 0n, signed: 0, running: true, repair: () => harm.undo(cluster, HONEST, votes) };
  try {
    // A first store takes part only when it has heard all members.
    await cluster.startAll();
    await cluster.kill(LIAR);
    await cluster.untilReady(...HONEST);
    const voting = vote(node, checker, votes);
    const bootId = randomBytes(16);
    const alive = () => HONEST.every((name) => cluster.processes.has(name));
    const hasBudget = target.begin({ share: 0.5, msMin: HALF_MS_MIN });
    const lies = { bootId, aboutEpochs, harm, goesOn: () => hasBudget() && alive() };
    const sizes = new Sizes(new Map(cluster.processes));
    const watching = sizes.watch(lies.goesOn);
    const answeredIn = (await Promise.all(HONEST.map((name) => lieTo(target, cluster, name, lies)))).flat();
    if (aboutEpochs && !HONEST.some((name) => ownFaults(cluster.log(name)).some(blamesEpochLie)))
      target.blame(target.cases, 'no lie about a change of epoch was reported');
    for (const version of VERSIONS.filter((each) => !answeredIn.includes(each)))
      target.blame(target.cases, `no lie was answered in protocol version ${version}, so the run says nothing of it`);
    votes.running = false;
    await Promise.all([voting, watching]);
    await sizes.quiet();
    for (const { name, line, wrong } of sizes.report(minutes)) {
      console.log(`cosigner: ${name} beside the liar: ${line}`);
      for (const each of wrong) target.blame(target.cases, `${name}: ${each}`);
    }
    const mustRecover = async (when) => {
      if (!alive()) return;
      if (await recovers(node, checker, votes)) await checker.contest([node], when);
      else target.blame(target.cases, `no vote is signed within ${RECOVERY_MS} ms after ${when}`);
    };
    await mustRecover('the liar has gone');
    if (alive()) {
      // After the restart, the cosigners read what the liar left on their disks.
      for (const name of HONEST) {
        await cluster.kill(name);
        cluster.start(name);
      }
      // A start on a busy machine can take all the time that the recovery has.
      await cluster.untilReady(...HONEST);
      await mustRecover('the restart of those that it lied to');
    }
    for (const name of HONEST.filter((each) => !cluster.processes.has(each)))
      target.blame(target.cases, `${name} ended: ${cluster.log(name).slice(-1500)}`);
    for (const each of checker.problems()) target.blame(target.cases, each);
    for (const name of HONEST) {
      const faults = ownFaults(cluster.log(name)).filter(
        (line) => !LIAR_BLAMED.test(line) && !(aboutEpochs && blamesEpochLie(line)),
      );
      for (const line of faults.slice(0, 3)) target.blame(target.cases, line);
    }
  } finally {
    votes.running = false;
    await node.stop();
    await cluster.stop({ keep: target.wrong.length > 0 });
  }
  console.log(
    `cosigner: the two honest ones signed ${votes.signed} of ${votes.height} votes meanwhile, ${checker.summary()}`,
  );
  for (const each of harm.undone) console.log(`cosigner: the liar has caused ${each}, as the design allows`);
}

async function recovers(node, checker, votes) {
  const endMs = performance.now() + RECOVERY_MS;
  while (performance.now() < endMs) if ((await ask(node, checker, votes)) === 'signed') return true;
  return false;
}

async function vote(node, checker, votes) {
  while (votes.running) {
    // The liar may cost the answer to a conflicting vote too.
    if ((await ask(node, checker, votes)) === 'signed')
      await checker.contest([node], 'a lie', { mayGoUnanswered: true });
    await sleep(200);
  }
}

async function ask(node, checker, votes) {
  const height = ++votes.height;
  const block = blockOf(height);
  const answer = await node
    .signVote({ type: 'prevote', height, round: 0, blockId: block, timestamp: { seconds: 1_700_000_000n, nanos: 1 } })
    .catch(() => ({ kind: 'none' }));
  if (answer.kind !== 'signed') {
    await votes.repair();
    return answer.kind;
  }
  votes.signed++;
  checker.add({
    height,
    round: 0,
    step: 'prevote',
    block: Buffer.from(block.hash).toString('hex'),
    signature: answer.signature,
  });
  return 'signed';
}

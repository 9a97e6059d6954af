// The life of a cluster with many chains, with the commands that an operator types: a start, a
// refresh, a backup, a lost machine, and a recovery. After each, every chain signs. In the end each
// is refused another block at a height that it has signed.
//
//   --chains N --members N   default 256 and 3
//   --encrypted              the shares are encrypted to the key of each home

import { equal } from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createHomeKey, lockShare } from '../../packages/home/dist/keystore/home-key.js';
import { createFleet } from '../bench/fleet-cluster.mjs';
import { cpuMs, residentMiB } from '../bench/usage.mjs';
import { sleep } from '../support/cluster.mjs';
import { killAll, PASSPHRASE, passphraseFlags } from '../support/cosigner-steps.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { onEnd, pass, suite, whole } from '../support/suite.mjs';
import { blockOf, testNode } from '../support/validator.mjs';

/** So many chains ask at once. This is no test of load. */
const AT_ONCE = 8;
/** A node asks again if its signer is not back yet. */
const TRIES_MAX = 3;
const LOOK_MS = 500;
const PACE_MS = 100;
const TIMESTAMP = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };

const { flags } = suite({
  parts: ['the life of a cluster with many chains'],
  flags: { chains: whole(1, 256), members: whole(3, 3), encrypted: false },
});
const { chains: count, members: size } = flags;
const names = Array.from({ length: size }, (_, at) => `cosigner${at + 1}`);

const chains = Array.from({ length: count }, (_, number) => {
  // As long as a chain id can be.
  const chainId = `fleet-${number}-`.padEnd(50, 'x');
  return { chainId, number, node: testNode(chainId, { retries: 5 }), height: 0n, addresses: [] };
});
for (const chain of chains) {
  await stopAtEnd(chain.node).start();
  chain.addresses.push(chain.node.address);
}
// The last machine is lost later, so the nodes are at the first two.
const dialledBy = (number) => names[number % 2];
const cluster = await createFleet(chains, { names, threshold: Math.floor(size / 2) + 1, dialledBy });
onEnd((keep) => cluster.stop({ keep }));
// A status of many chains is work, which would count as that of a start or a change.
const until = cluster.until.bind(cluster);
cluster.until = (condition, what) => until(condition, what, LOOK_MS);
const lock = flags.encrypted ? await encryptShares() : ['--plaintext-shares'];
await start('start');
await voteOnAll();
await during('refresh', () => refreshShares(cluster));
await voteOnAll();
const lost = names.at(-1);
await cluster.lose(lost);
await during('replacement', () => changeMembers(cluster, { flags: ['--remove', lost], added: ['newcomer'], lock }));
await voteOnAll();
await refuseConflicts();
await backUp();
await recover();
await refuseConflicts();
await voteOnAll();
await refuseConflicts();

/** @returns the flags that lock the shares of a newcomer */
async function encryptShares() {
  for (const name of names) {
    const directory = join(cluster.home(name), 'shares');
    const homeKey = await createHomeKey({ directory, passphrase: PASSPHRASE });
    for (const file of readdirSync(directory).filter((each) => each.endsWith('.share'))) {
      const locked = await lockShare(readFileSync(join(directory, file), 'utf8'), { homeKey });
      writeFileSync(join(directory, file.replace(/\.share$/, '.age')), locked, { mode: 0o600 });
      rmSync(join(directory, file));
    }
  }
  cluster.startFlags = passphraseFlags();
  return cluster.startFlags;
}

async function start(what) {
  const startMs = performance.now();
  await cluster.startAll();
  const readyMs = performance.now() - startMs;
  const children = [...cluster.processes.values()];
  const [cpu, resident] = [cpuMs(children) / children.length, Math.max(...children.map(residentMiB))];
  console.log(
    `${what}: ready after ${seconds(readyMs)}; each took ${seconds(cpu)} of CPU and ${resident.toFixed(0)} MiB`,
  );
}

/** The first chain votes all the time. Reports the longest wait for one of its votes. */
async function during(what, change) {
  const children = [...cluster.processes.values()];
  const [startMs, before] = [performance.now(), cpuMs(children)];
  let [isOver, longestMs] = [false, 0];
  const keepVoting = async () => {
    while (!isOver) {
      const askedMs = performance.now();
      await vote(chains[0]);
      longestMs = Math.max(longestMs, performance.now() - askedMs);
      await sleep(PACE_MS);
    }
  };
  await Promise.all([keepVoting(), change().finally(() => (isOver = true))]);
  const cpu = (cpuMs(children) - before) / children.length;
  const took = seconds(performance.now() - startMs);
  console.log(`${what}: ${took}, ${seconds(cpu)} of CPU on each; the slowest vote took ${longestMs.toFixed(0)} ms`);
}

async function backUp() {
  const [out, lock] = [join(cluster.directory, 'backups'), passphraseFlags()];
  await cluster.must(names[0], 'backup', 'create', '--out', out, ...lock);
  await cluster.must(names[0], 'backup', 'verify', join(out, readdirSync(out)[0]), ...lock);
  pass('a backup is made and verified');
}

/** Only the first machine keeps its store. It is given all heights as flags, and no machine asks anything. */
async function recover() {
  const [first, ...others] = cluster.names;
  await killAll(cluster);
  for (const name of others) rmSync(join(cluster.home(name), 'store'), { recursive: true });
  const answers = [
    ...chains.flatMap(({ chainId, height }) => ['--floor', `${chainId}=${height + 1n}`]),
    ...others.flatMap((name) => ['--restored', name, '--destroyed', name]),
  ];
  const startMs = performance.now();
  const run = (name) => cluster.must(name, 'recover', ...(name === first ? answers : []), '--yes', '--wait', '3m');
  const failed = (await Promise.allSettled(cluster.names.map(run))).filter(({ status }) => status === 'rejected');
  if (failed.length > 0) throw new Error(failed.map(({ reason }) => reason.message.slice(-1500)).join('\n'));
  console.log(`recovery: ${seconds(performance.now() - startMs)}`);
  await start('start after the recovery');
  for (const chain of chains) chain.height++;
  // The cosigners refresh their shares by themselves.
  const isRefreshed = async (name) => (await cluster.status(name))?.epoch === 5;
  await cluster.until(async () => (await Promise.all(cluster.names.map(isRefreshed))).every(Boolean), 'epoch 5');
  console.log(`new shares ${seconds(performance.now() - startMs)} after the recovery began`);
}

async function voteOnAll() {
  const [startMs, left] = [performance.now(), chains.values()];
  const work = async () => {
    for (const chain of left) await vote(chain);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  pass(`${count} chains have signed, in ${seconds(performance.now() - startMs)}`);
}

function vote(chain) {
  return expectAnswer(chain, blockOf(++chain.height), 'signed');
}

async function refuseConflicts() {
  // A refusal at a floor comes only at the request's deadline, so all chains wait together.
  await Promise.all(chains.map((chain) => expectAnswer(chain, blockOf('another'), 'refused')));
  pass(`${count} chains are refused a conflict`);
}

/** The node verifies the signature. */
async function expectAnswer({ chainId, node, height }, blockId, expected) {
  const ask = (tries) =>
    node.signVote({ type: 'prevote', height, round: 0, blockId, timestamp: TIMESTAMP }).catch((error) => {
      if (tries === TRIES_MAX || String(error).includes('SIGNATURE_INVALID')) throw error;
      return ask(tries + 1);
    });
  const { kind, description } = await ask(1);
  equal(kind, expected, `${chainId} at ${height}: expected it ${expected}, found it ${kind}: ${description}`);
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

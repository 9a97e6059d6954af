// The life of a cluster with many chains, with the commands that an operator types: a start, a
// refresh, a backup, a lost machine, and a recovery. After each, every chain signs. In the end each
// is refused another block at a height that it has signed.
//
//   --chains N --members N   default 256 and 3
//   --encrypted              the shares are encrypted to the key of each home
//   --start-only             ends after the first votes

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createHomeKey, lockShare } from '../../packages/home/dist/keystore/home-key.js';
import { createFleet } from '../bench/fleet-cluster.mjs';
import { cpuMs, residentMiB } from '../bench/usage.mjs';
import { sleep } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { changeMembers, refreshShares } from '../support/members.mjs';
import { checkNone, onEnd, pass, refuse, suite } from '../support/suite.mjs';
import { blockOf, testNode } from '../support/validator.mjs';

/** So many chains ask at once. This is no test of load. */
const AT_ONCE = 8;
/** A node asks again if its signer is not back yet. */
const TRIES_MAX = 3;
const LOOK_MS = 500;
const PACE_MS = 100;
const PASSPHRASE = 'a passphrase for a test';
const TIMESTAMP = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };

const { flags } = suite({
  parts: ['the life of a cluster with many chains'],
  flags: { chains: 256, members: 3, encrypted: false, 'start-only': false },
});
const { chains: count, members: size } = flags;
if (!(Number.isInteger(count) && count > 0 && Number.isInteger(size) && size >= 3))
  refuse('expected a number after --chains, and one of 3 or more after --members');
const names = Array.from({ length: size }, (_, at) => `cosigner${at + 1}`);

const chains = Array.from({ length: count }, (_, number) => {
  // As long as a chain id can be.
  const chainId = `fleet-${number}-`.padEnd(50, 'x');
  return { chainId, number, node: testNode(chainId, { retries: 5 }), height: 0n, addresses: [] };
});
/** The first ones end the run. */
const problems = [];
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
onEnd(() => checkNone('each answer was the right one', problems));
if (!flags['start-only']) await live(lock);

async function live(lock) {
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
}

function passphraseFile() {
  const file = join(cluster.directory, 'passphrase');
  writeFileSync(file, PASSPHRASE, { mode: 0o600 });
  return file;
}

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
  cluster.startFlags = ['--passphrase-file', passphraseFile()];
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
  const voting = (async () => {
    while (!isOver && problems.length === 0) {
      const askedMs = performance.now();
      await vote(chains[0]);
      longestMs = Math.max(longestMs, performance.now() - askedMs);
      await sleep(PACE_MS);
    }
  })();
  try {
    await change();
  } finally {
    isOver = true;
    await voting;
  }
  const cpu = (cpuMs(children) - before) / children.length;
  const took = seconds(performance.now() - startMs);
  console.log(`${what}: ${took}, ${seconds(cpu)} of CPU on each; the slowest vote took ${longestMs.toFixed(0)} ms`);
}

async function backUp() {
  const [out, lock] = [join(cluster.directory, 'backups'), ['--passphrase-file', passphraseFile()]];
  await cluster.must(names[0], 'backup', 'create', '--out', out, ...lock);
  await cluster.must(names[0], 'backup', 'verify', join(out, readdirSync(out)[0]), ...lock);
  pass('a backup is made and verified');
}

/** Only the first machine keeps its store. It is given all heights as flags, and no machine asks anything. */
async function recover() {
  const [first, ...others] = cluster.names;
  for (const name of cluster.names) await cluster.kill(name);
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

async function onAll(run, atOnce = AT_ONCE) {
  const left = [...chains];
  const work = async () => {
    while (left.length > 0 && problems.length === 0) await run(left.shift());
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  if (problems.length > 0) throw new Error(problems.slice(0, 10).join('\n'));
}

async function voteOnAll() {
  const startMs = performance.now();
  await onAll(vote);
  pass(`${count} chains have signed, in ${seconds(performance.now() - startMs)}`);
}

async function vote(chain) {
  const answer = await ask(chain, blockOf(++chain.height));
  if (answer.kind !== 'signed') problems.push(`${chain.chainId} at ${chain.height}: ${JSON.stringify(answer)}`);
}

async function refuseConflicts() {
  // A refusal at a floor comes only at the request's deadline, so all chains wait together.
  await onAll(async (chain) => {
    const { kind } = await ask(chain, blockOf('another'));
    if (kind !== 'refused') problems.push(`${chain.chainId}, another block at ${chain.height}: ${kind}`);
  }, count);
  pass(`${count} chains are refused a conflict`);
}

/** The node verifies the signature. */
async function ask({ node, height }, blockId) {
  for (let tries = 1; ; tries++) {
    try {
      return await node.signVote({ type: 'prevote', height, round: 0, blockId, timestamp: TIMESTAMP });
    } catch (error) {
      if (tries === TRIES_MAX || String(error).includes('SIGNATURE_INVALID'))
        return { kind: 'failed', reason: String(error) };
    }
  }
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}

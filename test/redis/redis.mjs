// Sends the histories of three cosigners to a real Redis, while votes are signed and Redis is
// paused, killed, emptied, full or locked. No vote may be missed, and afterwards the stream must
// have every event once. Then the disks of all cosigners are put back at once: they must not sign
// what Redis remembers in another way. `--doctor`: also waits until `doctor` names a wrong password.
// The cosigners log in as the user of the manual. Failovers are in failovers.mjs.

import { equal, match, notEqual } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_FLAGS, sleep } from '../support/cluster.mjs';
import { killAll } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { refreshShares } from '../support/members.mjs';
import { blocksOf } from '../support/pages.mjs';
import { check, pass, skipAllIf, suite } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { blockOf } from '../support/validator.mjs';
import { linesOf } from './feed.mjs';
import { checkHostileServers, checkModes } from './modes.mjs';
import { install, PASSWORD, RedisServer, USER_OF_THE_MANUAL } from './server.mjs';

const { flags } = suite({ parts: ['the stream has every event once, whatever Redis does'], flags: { doctor: false } });
const CHAIN = 'redis-1';
/** Time between two votes. */
const PACE_MS = 50;
const SET_BACK = ['store', 'shares'];

await skipAllIf('redis', install('redis').reason);
await checkHostileServers();
// Beside the start of the cosigners, to save time.
const modes = checkModes('redis');
const server = await RedisServer.start(['--requirepass', PASSWORD, ...USER_OF_THE_MANUAL]);
const redis = server.client({ password: PASSWORD });
const { cluster, validator, chain, keepVoting, contest } = await signingCluster({ chainId: CHAIN, start: false });
const voteFor = (seconds) => sleep(seconds * 1000).then(keepVoting(PACE_MS, ['precommit']));
const login = 'username: quorumsign, passwordFile: redis.password';
const setting = `redis: { url: "redis://127.0.0.1:${server.port}", ${login}, maxLength: 1000000 }`;
cluster.configure('redis: null', setting);
for (const name of cluster.names)
  writeFileSync(join(cluster.home(name), 'redis.password'), `${PASSWORD}\n`, { mode: 0o600 });
await cluster.startAll();
await snapshot('unused');
await modes;
await voteFor(2);
await checkStream('votes');
await checkConsumer();

server.child.kill('SIGSTOP');
await voteFor(6);
server.child.kill('SIGCONT');
await checkStream('Redis hung');

await server.kill();
await voteFor(2);
await untilOneSays('ECONNREFUSED');
server.run();
await checkStream('Redis was killed, and came back empty');

await redis.flushall();
await voteFor(1);
await contest('FLUSHALL');
await checkStream('FLUSHALL');

await redis.config('SET', 'maxmemory', '1');
await voteFor(2);
await redis.config('SET', 'maxmemory', '0');
await checkStream('Redis was full');

await server.kill();
server.run(server.args.map((each) => each.replace(PASSWORD, 'another')));
await voteFor(2);
const warned = await untilOneSays('WRONGPASS');
const doctorNamesIt = async () => (await cluster.runBeside(warned, 'doctor')).stdout.includes('WRONGPASS');
if (flags.doctor) await until('doctor to name the cause', doctorNamesIt);
await server.kill();
server.run();
await checkStream('Redis had another password for a while');

const old = await snapshot('old');
await voteFor(2);
await checkStream('a restart');
await checkPutBack({ ...old, name: 'unused' }, 'to before the first vote', () => cluster.startAll());
await checkPutBack(old, 'Redis starts later', startRedisLater);
await checkPutBack(old, 'Redis starts after a change of epoch', () => startRedisLater(() => refreshShares(cluster)));
await checkPutBack(old, 'the cosigners start slowly', async () => {
  const slow = [process.execPath, ...NODE_FLAGS, join(import.meta.dirname, 'slow-build.mjs')];
  for (const name of cluster.names) cluster.programs.set(name, slow);
  await cluster.startAll();
  cluster.programs.clear();
});
await checkPutBack(old, 'Redis fails the first question', async () => {
  await redis.acl('SETUSER', 'quorumsign', '-hmget');
  await redis.acl('LOG', 'RESET');
  const started = cluster.startAll();
  await until('a refused question', async () => (await redis.acl('LOG')).length > 0);
  await sleep(300);
  await redis.acl('SETUSER', 'quorumsign', '+hmget');
  await started;
});
await voteFor(1);
// A sentry that still waits would ask again in the control below.
await validator.pending;

await checkReset();
await cluster.startAll();
// A chain without a floor leaves its first height out.
await validator.proposeAt(0, ++chain.height, blockOf('first'));
await voteFor(1);
const afterReset = await snapshot('reset');
await voteFor(1);
await checkStream('a reset');
await checkPutBack(afterReset, 'Redis starts later for a chain that was reset', startRedisLater);
await validator.pending;

// The same must fail without Redis, or the checks above say nothing. The checker must not see this signature.
await putBack(old);
cluster.configure(setting, 'redis: null');
await cluster.startAll();
const proposal = { height: old.nextHeight, round: 0, polRound: -1, blockId: blockOf('another') };
const control = await validator.nodes[0].signProposal({ ...proposal, timestamp: { seconds: 1n, nanos: 0 } });
check('without Redis it would have been signed', control.kind === 'signed', control);

/** Waits until the stream has all events, each once and in order. */
async function checkStream(what) {
  await until(`every event once in the stream after this: ${what}`, async () => {
    const entries = (await redis.xrange('quorumsign', '-', '+')).map(([, fields]) => fields);
    const field = (fields, name) => fields[fields.indexOf(name) + 1];
    const streamed = Object.fromEntries(cluster.names.map((name) => [name, []]));
    for (const fields of entries) streamed[field(fields, 'cosigner')].push(field(fields, 'event'));
    const written = (name) => linesOf(join(cluster.home(name), 'audit'));
    return cluster.names.every((name) => streamed[name].join('\n') === written(name).join('\n'));
  });
  pass(`${what}; ${await redis.xlen('quorumsign')} events in the stream`);
}

/** A cosigner that has no events to send says nothing. @returns the name of one that has logged the text */
async function untilOneSays(text) {
  const find = () => cluster.names.find((name) => cluster.log(name).includes(text));
  await until(`a cosigner to say: ${text}`, find);
  return find();
}

/** Runs the program of docs/monitoring.md#redis while the two nodes of the validator disagree. */
async function checkConsumer() {
  const { text } = blocksOf('docs/monitoring.md').find(({ language }) => language === 'js');
  const code = text.replace('127.0.0.1:6379', `:${PASSWORD}@127.0.0.1:${server.port}`);
  const options = { cwd: import.meta.dirname, stdio: ['ignore', 'pipe', 'inherit'] };
  using child = spawn(process.execPath, ['--input-type=module', '--eval', code], options);
  let said = '';
  child.stdout.on('data', (bytes) => (said += bytes));
  await until('the consumer to tell of a disagreement', async () => {
    await validator.proposeAt(0, ++chain.height, blockOf('one'));
    await validator.proposeAt(1, chain.height, blockOf('another'));
    return /wants another block of redis-1/.test(said);
  });
  pass(`the program of the page says: ${said.split('\n')[0]}`);
}

async function checkReset() {
  await killAll(cluster);
  const reset = ['state', 'reset', CHAIN, '--reset-number', '1', '--yes'];
  await redis.acl('SETUSER', 'quorumsign', '-hdel');
  const { status, stderr } = await cluster.runBeside('alpha', ...reset);
  notEqual(status, 0);
  match(stderr, /Redis may still have.*NOPERM/);
  equal(await redis.hlen('{quorumsign}:signed'), 1);
  await redis.acl('SETUSER', 'quorumsign', '+hdel');
  await cluster.must('alpha', ...reset);
  equal(await redis.hlen('{quorumsign}:signed'), 0);
  pass('state reset deletes the last signature in Redis, and says so if Redis refuses that');
  for (const name of ['beta', 'gamma']) await cluster.must(name, ...reset);
}

/** Copies all disks between a kill and a start. @returns the image, with the first height that it lacks */
async function snapshot(name) {
  await copyDisks(cluster.out, join(cluster.directory, name));
  await cluster.startAll();
  return { name, nextHeight: chain.height + 1n };
}

function putBack(image) {
  return copyDisks(join(cluster.directory, image.name), cluster.out);
}

async function copyDisks(from, to) {
  await killAll(cluster);
  for (const path of cluster.names.flatMap((name) => SET_BACK.map((part) => join(name, part)))) {
    rmSync(join(to, path), { recursive: true, force: true });
    cpSync(join(from, path), join(to, path), { recursive: true });
  }
}

/** @param start - starts the cosigners */
async function checkPutBack(image, how, start) {
  await putBack(image);
  await start();
  const { kind, description } = await validator.proposeAt(0, image.nextHeight, blockOf('another'));
  check(`all disks were put back, ${how}, and another block is refused: ${description}`, kind === 'refused', kind);
}

async function startRedisLater(meanwhile = () => {}) {
  await redis.save();
  await server.kill();
  await cluster.startAll();
  await meanwhile();
  const heard = () => cluster.names.flatMap((name) => cluster.log(name).match(/Redis remembers a later/g) ?? []).length;
  const before = heard();
  server.run();
  await until('two cosigners to hear from Redis', () => heard() >= before + 2);
}

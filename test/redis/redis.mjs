// Sends the histories of three cosigners to a real Redis, while votes are signed and Redis is
// paused, killed, emptied, full or locked. No vote may be missed, and afterwards the stream must
// have every event once. Then the disks of all cosigners are put back at once: they must not sign
// what Redis remembers in another way. `--pause N`: seconds for which Redis is stopped under load,
// default 6. `--doctor`: also waits until `doctor` names a wrong password. The cosigners log in as
// the user of the manual. Failovers are in failovers.mjs.

import { spawn } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_FLAGS, root, sleep } from '../support/cluster.mjs';
import { signingCluster, stopAtEnd } from '../support/fixture.mjs';
import { refreshShares } from '../support/members.mjs';
import { blocksOf } from '../support/pages.mjs';
import { fail, onEnd, pass, skipAllIf, suite } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { blockOf } from '../support/validator.mjs';
import { checkHostileServers, checkModes } from './modes.mjs';
import { install, RedisServer, userOfTheManual } from './server.mjs';

const { flags } = suite({
  parts: ['the stream has every event once, whatever Redis does'],
  flags: { pause: 6, doctor: false },
});
const CHAIN = 'redis-1';
/** Time between two votes. */
const PACE_MS = 50;
const SET_BACK = ['store', 'shares'];
const PASSWORD = 'a-password-of-this-test';

await skipAllIf('redis', install('redis').reason);
await checkHostileServers();
// Beside the start of the cosigners, to save time.
const modes = checkModes('redis');
const server = stopAtEnd(await RedisServer.start(['--requirepass', PASSWORD, ...userOfTheManual(PASSWORD)]));
const redis = server.client({ password: PASSWORD });
onEnd(() => redis.disconnect());
const { cluster, validator, contest } = await signingCluster({ chainId: CHAIN, start: false });
let height = 0n;

/** Votes for some seconds. @returns the middle of the latencies, ms */
async function vote(seconds) {
  const from = validator.latencies.length;
  const endMs = performance.now() + seconds * 1000;
  while (performance.now() < endMs) {
    await validator.vote('precommit', ++height);
    await sleep(PACE_MS);
  }
  return validator.latencies.slice(from).sort((a, b) => a - b)[Math.floor((validator.latencies.length - from) / 2)];
}

function configure(change) {
  for (const name of cluster.names) {
    const file = join(cluster.home(name), 'quorumsign.yaml');
    writeFileSync(file, change(readFileSync(file, 'utf8')));
  }
}

/** The lines of a cosigner's history. */
function written(name) {
  const folder = join(cluster.home(name), 'audit');
  return readdirSync(folder)
    .sort()
    .flatMap((file) => readFileSync(join(folder, file), 'utf8').split('\n').slice(0, -1));
}

/** What the stream has of each cosigner. */
async function streamed() {
  const found = new Map(cluster.names.map((name) => [name, []]));
  for (const [, fields] of await redis.xrange('quorumsign', '-', '+'))
    found.get(fields[fields.indexOf('cosigner') + 1]).push(fields[fields.indexOf('event') + 1]);
  return found;
}

/** Waits until the stream has all events, and checks that it has each once and in order. */
async function checkStream(what) {
  const areSame = async () => {
    const found = await streamed();
    return cluster.names.every((name) => found.get(name).join('\n') === written(name).join('\n'));
  };
  await until(`every event once in the stream after this: ${what}`, areSame).then(
    async () => pass(`${what}; ${await redis.xlen('quorumsign')} events in the stream`),
    async (error) => {
      const found = await streamed();
      const counts = cluster.names.map((name) => `${name} ${found.get(name).length} of ${written(name).length}`);
      fail(`${error.message}: ${counts.join(', ')}`);
    },
  );
}

/** Runs the program of docs/monitoring.md#redis while the two nodes of the validator disagree. */
async function checkConsumer() {
  const code = blocksOf('docs/monitoring.md').find(({ language }) => language === 'js').text;
  const file = join(root, 'test', 'redis', `.consumer-${process.pid}.mjs`);
  writeFileSync(file, code.replace('127.0.0.1:6379', `:${PASSWORD}@127.0.0.1:${server.port}`));
  const child = spawn(process.execPath, [file], { stdio: ['ignore', 'pipe', 'inherit'] });
  let said = '';
  child.stdout.on('data', (bytes) => {
    said += bytes;
  });
  try {
    await until('the consumer to tell of a disagreement', async () => {
      height += 1n;
      await validator.proposeAt(0, height, blockOf('one'));
      await validator.proposeAt(1, height, blockOf('another'));
      return /wants another block of redis-1/.test(said);
    });
    pass(`the program of the page says: ${said.split('\n')[0]}`);
  } finally {
    child.kill();
    rmSync(file);
  }
}

/** `state reset` deletes the last signature in Redis, and says so if Redis refuses that. */
async function checkReset() {
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  const reset = () => cluster.runBeside('alpha', 'state', 'reset', CHAIN, '--reset-number', '1', '--yes');
  const remembered = () => redis.hlen('{quorumsign}:signed');
  await redis.acl('SETUSER', 'quorumsign', '-hdel');
  const refused = await reset();
  if (refused.status === 0 || !/Redis may still have.*NOPERM/.test(refused.stderr) || (await remembered()) !== 1)
    fail(`state reset does not say that Redis refused the deletion: ${refused.stderr}`);
  await redis.acl('SETUSER', 'quorumsign', '+hdel');
  const { status, stderr } = await reset();
  if (status !== 0 || (await remembered()) !== 0) fail(`state reset left the signature in Redis: ${stderr}`);
  else pass('state reset deletes the last signature in Redis');
}

async function snapshot(image) {
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  for (const name of cluster.names)
    for (const part of SET_BACK)
      cpSync(join(cluster.home(name), part), join(cluster.directory, image, name, part), { recursive: true });
}

async function putBack(image) {
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  for (const name of cluster.names)
    for (const part of SET_BACK) {
      rmSync(join(cluster.home(name), part), { recursive: true });
      cpSync(join(cluster.directory, image, name, part), join(cluster.home(name), part), { recursive: true });
    }
}

/** Waits for a log line of a cosigner. One that has no events to send says nothing. */
const untilSaid = (text) =>
  until(`a cosigner to say: ${text}`, () => cluster.names.some((name) => cluster.log(name).includes(text)));

configure((text) =>
  text.replace(
    'redis: null',
    `redis: { url: "redis://127.0.0.1:${server.port}", username: quorumsign, passwordFile: redis.password, maxLength: 1000000 }`,
  ),
);
for (const name of cluster.names)
  writeFileSync(join(cluster.home(name), 'redis.password'), `${PASSWORD}\n`, { mode: 0o600 });
await cluster.startAll();
await snapshot('unused');
await cluster.startAll();
await modes;
const usualMs = await vote(2);
await checkStream('votes');

await checkConsumer();

server.child.kill('SIGSTOP');
const pausedMs = await vote(flags.pause);
server.child.kill('SIGCONT');
console.log(
  `while Redis hangs, half of the votes take up to ${(pausedMs / usualMs).toFixed(2)} times as long as before`,
);
await checkStream(`Redis hung for ${flags.pause} s`);

await server.kill();
await vote(2);
await untilSaid('ECONNREFUSED');
server.run();
await checkStream('Redis was killed, and came back empty');

await redis.flushall();
await vote(1);
await contest('FLUSHALL');
await checkStream('FLUSHALL');

await redis.config('SET', 'maxmemory', '1');
await vote(2);
await redis.config('SET', 'maxmemory', '0');
await checkStream('Redis was full');

await server.kill();
const { args } = server;
server.args = args.map((each) => each.replace(PASSWORD, 'another'));
server.run();
server.args = args;
await vote(2);
await untilSaid('WRONGPASS');
const warned = cluster.names.find((name) => cluster.log(name).includes('WRONGPASS'));
if (flags.doctor)
  await until('doctor to name the cause', async () =>
    /WRONGPASS/.test((await cluster.runBeside(warned, 'doctor')).stdout),
  );
await server.kill();
server.run();
await checkStream('Redis had another password for a while');

// All machines get their old disks back.
await snapshot('old');
const old = height + 1n;
await cluster.startAll();
await vote(2);
await checkStream('a restart');

/** @param start - starts the cosigners */
async function checkPutBack(image, how, start, signed = old) {
  await putBack(image);
  await start();
  const again = await validator.proposeAt(0, signed, blockOf('another'));
  if (again.kind !== 'refused') fail(`${how}: expected a refusal of another block, found ${again.kind}`);
  else pass(`all disks were put back, ${how}, and another block is refused: ${again.description}`);
}
await checkPutBack('unused', 'to before the first vote', () => cluster.startAll());
async function startRedisLater(meanwhile = async () => {}) {
  await redis.save();
  await server.kill();
  await cluster.startAll();
  await meanwhile();
  const heard = () => cluster.names.flatMap((name) => cluster.log(name).match(/Redis remembers a later/g) ?? []).length;
  const before = heard();
  server.run();
  await until('two cosigners to hear from Redis', () => heard() >= before + 2).catch(({ message }) => fail(message));
}
await checkPutBack('old', 'Redis starts later', startRedisLater);
await checkPutBack('old', 'Redis starts after a change of epoch', () => startRedisLater(() => refreshShares(cluster)));
await checkPutBack('old', 'the cosigners start slowly', async () => {
  const slow = [process.execPath, ...NODE_FLAGS, join(import.meta.dirname, 'slow-build.mjs')];
  for (const name of cluster.names) cluster.programs.set(name, slow);
  await cluster.startAll();
  cluster.programs.clear();
});
await checkPutBack('old', 'Redis fails the first question', async () => {
  await redis.acl('SETUSER', 'quorumsign', '-hmget');
  await redis.acl('LOG', 'RESET');
  const started = cluster.startAll();
  await until('a refused question', async () => (await redis.acl('LOG')).length > 0);
  await sleep(300);
  await redis.acl('SETUSER', 'quorumsign', '+hmget');
  await started;
});
await vote(1);
// A sentry that still waits would ask again in the control below.
await validator.pending;

await checkReset();
for (const name of ['beta', 'gamma']) await cluster.must(name, 'state', 'reset', CHAIN, '--reset-number', '1', '--yes');
await cluster.startAll();
// A chain without a floor leaves its first height out.
await validator.proposeAt(0, ++height, blockOf('first'));
await vote(1);
await snapshot('reset');
const afterReset = height + 1n;
await cluster.startAll();
await vote(1);
await checkStream('a reset');
await checkPutBack('reset', 'Redis starts later for a chain that was reset', startRedisLater, afterReset);
await validator.pending;

// The same must fail without Redis, or the check above says nothing.
await putBack('old');
configure((text) => text.replace(/redis: \{.*\} \}/, 'redis: null }'));
await cluster.startAll();
const control = await validator.nodes[0].signProposal({
  ...{ height: old, round: 0, polRound: -1, blockId: blockOf('another'), timestamp: { seconds: 1n, nanos: 0 } },
});
if (control.kind !== 'signed') fail(`expected a double signature without Redis, found ${control.kind}`);
else pass('without Redis it would have been signed');

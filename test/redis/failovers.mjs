// Fails Redis and Valkey over in each way, while a feed sends 200 events a second. The feed must go
// on at the new master without a restart, and the stream there must have every event once and in
// order. `--only TEXT`: the checks whose name has this text, as `valkey with Sentinels`.

import { equal, match } from 'node:assert/strict';
import { connect, createServer } from 'node:net';
import { connectRedis } from '../../packages/daemon/dist/redis/connection.js';
import { onEnd, skip, suite } from '../support/suite.mjs';
import { until } from '../support/until.mjs';
import { Lab, MASTER } from './lab.mjs';
import { checkModes } from './modes.mjs';
import { install } from './server.mjs';

/** Each check mostly waits. */
const AT_ONCE = 4;

/** @param {Lab} lab @param {() => unknown} fail - makes `next` the master */
async function underLoad(lab, settings, [old, next], fail) {
  const feed = await lab.feed(settings);
  feed.startLoad();
  await feed.untilFlowsTo(old);
  const beganMs = performance.now();
  await fail();
  await lab.untilInfo(next, 'role:master');
  await feed.untilFlowsTo(next);
  const seconds = (performance.now() - beganMs) / 1000;
  await feed.untilAllIn(next.admin);
  await feed.checkSigned();
  await lab.checkNothingDenied(next);
  return `${feed.height} events, each once; they came again after ${seconds.toFixed(0)} s`;
}

/**
 * One address in front of a master and its replica, as a managed Redis has. When it moves, open
 * connections stay where they are.
 *
 * @param {Lab} lab
 */
async function behindOneAddress(lab) {
  const old = await lab.server();
  const next = await lab.replicaOf(old);
  let target = old;
  const port = await lab.listen(
    createServer((near) => {
      const far = connect(target.port, '127.0.0.1').on('error', () => near.destroy());
      near.on('close', () => far.destroy());
      near.pipe(far).pipe(near);
    }),
  );
  const promote = async () => {
    await next.admin.replicaof('NO', 'ONE');
    target = next;
  };
  const demote = () => old.admin.replicaof('127.0.0.1', next.port);
  return { settings: { urls: [`redis://127.0.0.1:${port}`] }, old, next, promote, demote };
}

/** @param {Lab} lab */
async function withSentinel(lab) {
  const old = await lab.server();
  const next = await lab.replicaOf(old);
  const sentinel = await lab.sentinel(old.port);
  const ask = (...words) => sentinel.admin.call('SENTINEL', ...words);
  await until('the Sentinel to know the replica', async () => {
    const [replica = []] = await ask('REPLICAS', MASTER);
    return replica[replica.indexOf('master-link-status') + 1] === 'ok';
  });
  return { settings: { urls: [`redis://127.0.0.1:${sentinel.port}`], ...lab.bySentinel }, old, next, ask };
}

/** The URL has only the master that fails. @param {Lab} lab */
async function asCluster(lab, fail) {
  const [old, , , next] = await lab.cluster(3, 1);
  const settings = { urls: [`redis://127.0.0.1:${old.port}`], cluster: true };
  return underLoad(lab, settings, [old, next], () => fail(old, next));
}

const hang = (server) => server.child.kill('SIGSTOP');

/** @type {Record<string, (lab: Lab) => Promise<string | void>>} */
const FAILOVERS = {
  async 'behind one address: the master is demoted'(lab) {
    const { settings, old, next, promote, demote } = await behindOneAddress(lab);
    return underLoad(lab, settings, [old, next], () => promote().then(demote));
  },
  async 'behind one address: the master hangs'(lab) {
    const { settings, old, next, promote } = await behindOneAddress(lab);
    return underLoad(lab, settings, [old, next], () => hang(old) && promote());
  },
  // The feed writes by a script. This is the other way in which Redis wraps the error.
  async 'behind one address: the master is demoted between MULTI and EXEC'(lab) {
    const { settings, next, promote, demote } = await behindOneAddress(lab);
    const unset = { sentinel: undefined, sentinelPassword: undefined, ca: undefined };
    const client = connectRedis({ ...lab.login, ...unset, ...settings, username: undefined, password: undefined });
    const call = (command, ...args) => client.run((redis) => redis.call(command, ...args)).catch(String);
    onEnd(() => client.close());
    await call('MULTI');
    await call('SET', 'a', '1');
    await promote().then(demote);
    match(String(await call('EXEC')), /READONLY/);
    await until('a write to succeed', async () => (await call('SET', 'a', '2')) === 'OK');
    equal(await next.admin.get('a'), '2');
  },
  async 'with Sentinels: they are told to fail over'(lab) {
    const { settings, old, next, ask } = await withSentinel(lab);
    return underLoad(lab, settings, [old, next], () => ask('FAILOVER', MASTER));
  },
  async 'with Sentinels: the master is demoted behind their back'(lab) {
    const { settings, old, next, ask } = await withSentinel(lab);
    // No +switch-master comes, and no connection is closed: only READONLY tells the feed.
    return underLoad(lab, settings, [old, next], async () => {
      await ask('REMOVE', MASTER);
      await next.admin.replicaof('NO', 'ONE');
      await old.admin.replicaof('127.0.0.1', next.port);
      await ask('MONITOR', MASTER, '127.0.0.1', next.port, 1);
    });
  },
  async 'with Sentinels: the master hangs'(lab) {
    const { settings, old, next } = await withSentinel(lab);
    return underLoad(lab, settings, [old, next], () => hang(old));
  },
  async 'with Sentinels: the master and the first Sentinel hang'(lab) {
    const { settings, old, next } = await withSentinel(lab);
    // It watches another server, so the two Sentinels do not wait for each other's vote.
    const first = await lab.sentinel((await lab.server()).port);
    hang(first);
    const urls = [`redis://127.0.0.1:${first.port}`, ...settings.urls];
    return underLoad(lab, { ...settings, urls }, [old, next], () => hang(old));
  },
  async 'with Sentinels: they lose the master, which goes on taking writes'(lab) {
    const { settings, old, next } = await withSentinel(lab);
    return underLoad(lab, settings, [old, next], async () => {
      await old.admin.acl('SETUSER', 'default', 'off');
      await old.admin.client('KILL', 'USER', 'default');
    });
  },
  'as a Cluster: a replica is told to take over': (lab) => asCluster(lab, (_, next) => next.admin.cluster('FAILOVER')),
  'as a Cluster: the master is killed': (lab) => asCluster(lab, (old) => old.kill()),
  'as a Cluster: the master hangs': (lab) => asCluster(lab, hang),
};

const namesOf = (product) => Object.keys(FAILOVERS).map((what) => `${product} ${what}`);
// `node test/redis/redis.mjs` has the modes of Redis.
const { chosen } = suite({ parts: [...namesOf('redis'), 'valkey modes', ...namesOf('valkey')] });
for (const product of new Set(chosen.map((name) => name.split(' ')[0]))) {
  const { reason } = install(product);
  if (reason !== undefined) {
    skip(product, reason);
    continue;
  }
  if (chosen.includes(`${product} modes`)) await checkModes(product);
  const checks = Object.entries(FAILOVERS)
    .filter(([what]) => chosen.includes(`${product} ${what}`))
    .values();
  const work = async () => {
    for (const [what, check] of checks) await Lab.run(product, what, check);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}

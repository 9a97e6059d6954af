import { expect, it, onTestFinished, vi } from 'vitest';
import { STARTS_PER_TURN, StartQueue } from '../src/signing/requests/start-queue.js';
import { CHAIN, CoreCluster } from './core-cluster.js';

async function fleet(count: number) {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1 });
  cluster.run(2000);
  const chainIds = Array.from({ length: count }, (_, at) => `fleet-${at}`);
  for (const [name, chain] of cluster.chains)
    for (const chainId of chainIds)
      cluster.input(name, (core) => core.setChain({ ...chain, chainId, neverSigned: true }));
  cluster.run(2000);
  const hedges = () => cluster.members.flatMap(({ events }) => events).filter(({ kind }) => kind === 'hedged').length;
  return { cluster, chainIds, hedges };
}

it('chains share their nonces, so an idle chain costs few', async () => {
  const { cluster, chainIds } = await fleet(60);
  const pairs = cluster.names.map((name) => cluster.core(name).status().nonces);
  expect(Math.max(...pairs)).toBeLessThan(2 * chainIds.length);
  for (const chainId of [CHAIN, chainIds[7], chainIds[59]])
    expect(cluster.ask('c1', cluster.vote({ height: 1n, chainId })).kind).toBe('signed');
});

it('a member that is only behind causes no second session, and one that hangs does', async () => {
  const { cluster, chainIds, hedges } = await fleet(12);
  cluster.kill('c3');
  // Each answer comes 15 ms after the one before: the last is far later than a session's patience.
  const asked = chainIds.slice(0, 8).map((chainId, at) => {
    cluster.slowDisks.set('c2', 15 * at);
    const each = cluster.begin('c1', cluster.vote({ height: 1n, chainId }));
    cluster.run(1.5);
    return each;
  });
  cluster.run(1000);
  expect(asked.map(({ outcome }) => outcome?.kind)).toEqual(asked.map(() => 'signed'));
  expect(hedges()).toBe(0);
  cluster.slowDisks.set('c2', 280);
  expect(cluster.ask('c1', cluster.vote({ height: 2n, chainId: chainIds[0] })).kind).toBe('signed');
  expect(hedges()).toBeGreaterThan(0);
});

it('all chains at once are signed by a new leader, which has few nonces', async () => {
  const { cluster, chainIds } = await fleet(60);
  cluster.kill('c1');
  const asked = chainIds.map((chainId, at) => cluster.begin(`c${2 + (at % 2)}`, cluster.vote({ height: 1n, chainId })));
  expect(cluster.run(300, () => asked.every(({ outcome }) => outcome?.kind === 'signed'))).toBe(true);
});

it('a cosigner that reaches all members keeps its nodes while no leader is elected', async () => {
  const { cluster } = await fleet(0);
  cluster.tamper = (_from, _to, frame) => {
    frame.raft = [];
  };
  cluster.run(900);
  const asked = cluster.begin('c2', cluster.vote({ height: 1n }));
  cluster.run(1500);
  expect([cluster.leader(), asked.outcome]).toEqual([undefined, undefined]);
  cluster.tamper = undefined;
  cluster.run(900);
  expect(asked.outcome?.kind).toBe('signed');
});

it('a leader that is asked for many votes at once begins a few in each turn', async () => {
  const { cluster, chainIds } = await fleet(30);
  const asked = chainIds.map((chainId) => cluster.begin('c1', cluster.vote({ height: 1n, chainId })));
  expect(cluster.core('c1').marks()).toHaveLength(STARTS_PER_TURN);
  cluster.input('c1', (core) => core.compute());
  expect(cluster.core('c1').marks()).toHaveLength(2 * STARTS_PER_TURN);
  expect(cluster.run(100, () => asked.every(({ outcome }) => outcome?.kind === 'signed'))).toBe(true);
});

it('the queue costs distant cosigners no round trip', async () => {
  const { cluster, chainIds } = await fleet(60);
  cluster.apartMs = 60;
  const asked = chainIds.slice(0, 40).map((chainId) => cluster.begin('c1', cluster.vote({ height: 1n, chainId })));
  expect(cluster.run(100, () => asked.every(({ outcome }) => outcome?.kind === 'signed'))).toBe(true);
});

it('votes that cannot be back yet from distant cosigners keep no others waiting', async () => {
  const { cluster, chainIds } = await fleet(200);
  cluster.apartMs = 200;
  cluster.ask('c1', cluster.vote({ height: 1n }));
  cluster.run(1000);
  for (const chainId of chainIds.slice(0, 100)) cluster.begin('c1', cluster.vote({ height: 1n, chainId }));
  cluster.run(100);
  expect(cluster.core('c1').marks()).toHaveLength(101);
});

it('only the signer set in use has nonces for many chains', async () => {
  const { cluster } = await fleet(200);
  const [used, spare] = ['c2', 'c3'].map((name) => cluster.core(name).status().nonces);
  expect(spare).toBeLessThan(used / 2);
});

it('a queued vote whose node has gone is never begun', async () => {
  const { cluster, chainIds } = await fleet(30);
  const asked = chainIds.map((chainId) => cluster.begin('c1', cluster.vote({ height: 1n, chainId })));
  for (const each of asked.slice(20)) each.withdraw();
  cluster.run(500);
  expect(
    cluster
      .core('c1')
      .marks()
      .map(({ chainId }) => chainId),
  ).toEqual(chainIds.slice(0, 20));
});

it('a chain of high priority passes the queue', async () => {
  const { cluster, chainIds } = await fleet(30);
  const chainId = chainIds[29];
  cluster.input('c1', (core) => core.setChain({ ...cluster.chains.get('c1'), chainId, priority: 'high' }));
  for (const each of chainIds) cluster.begin('c1', cluster.vote({ height: 1n, chainId: each }));
  cluster.input('c1', (core) => core.compute());
  expect(cluster.core('c1').marks()).toContainEqual(expect.objectContaining({ chainId }));
});

it.each([
  ['c2', 'c3'],
  ['c3', 'c2'],
])('the only cosigner with all chains gets the lead, though it is slow: %s', async (slow, other) => {
  const { cluster, chainIds } = await fleet(2);
  cluster.slowDisks.set(slow, 20);
  let height = 0n;
  for (const leader of [other, 'c1']) {
    cluster.input(cluster.leader(), (core) => core.transferLeadership(leader));
    cluster.run(1000);
    for (const name of cluster.names) {
      cluster.ask(name, cluster.vote({ height: ++height }));
      cluster.run(300);
    }
  }
  cluster.input('c1', (core) => core.removeChain(chainIds[0]));
  cluster.input(other, (core) => core.removeChain(chainIds[1]));
  const asked = [other, 'c1'].map((name, at) =>
    cluster.begin(name, cluster.vote({ height: 1n, chainId: chainIds[at] })),
  );
  cluster.run(2000);
  expect(asked.map(({ outcome }) => outcome?.kind)).toEqual(['signed', 'signed']);
  expect(cluster.leader()).toBe(slow);
});

it('a chain that only the leader has yet costs no session, and is signed when a second cosigner has it', async () => {
  const { cluster } = await fleet(0);
  const add = (name) =>
    cluster.input(name, (core) => core.setChain({ ...cluster.chains.get(name), chainId: 'new', neverSigned: true }));
  add('c1');
  const asked = cluster.begin('c1', cluster.vote({ height: 1n, chainId: 'new' }));
  cluster.run(1500);
  expect(cluster.member('c1').events.filter(({ kind }) => kind === 'share-refused')).toEqual([]);
  add('c3');
  cluster.run(900);
  expect(asked.outcome?.kind).toBe('signed');
});

it('a cosigner that signs nothing itself verifies the heights of a few chains at a time, and of all in the end', async () => {
  const { cluster, chainIds } = await fleet(40);
  for (const chainId of chainIds) cluster.ask('c2', cluster.vote({ height: 1n, chainId }));
  const counts = Array.from({ length: 500 }, () => {
    const before = cluster.verifications;
    cluster.run(25);
    return cluster.verifications - before;
  });
  expect(Math.max(...counts)).toBeLessThanOrEqual(8);
  expect(counts.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(chainIds.length);
});

it('a vote that is still queued at its deadline names the overload', async () => {
  const { cluster, chainIds } = await fleet(30);
  const asked = chainIds.map((chainId) => cluster.begin('c1', cluster.vote({ height: 1n, chainId })));
  cluster.nowMs += 3000;
  cluster.input('c1', (core) => core.tick());
  expect(asked[0].outcome.reason).not.toContain('overloaded');
  expect(asked.at(-1).outcome.reason).toContain('the leader is overloaded');
});

it('a former leader forwards its queued votes without waiting for their turn', async () => {
  const { cluster, chainIds } = await fleet(STARTS_PER_TURN + 4);
  const noTurn = vi.spyOn(StartQueue.prototype, 'wantsTurn', 'get').mockReturnValue(false);
  onTestFinished(() => noTurn.mockRestore());
  const asked = chainIds.map((chainId) => cluster.begin('c1', cluster.vote({ height: 1n, chainId })));
  cluster.run(100);
  expect(asked.at(-1).outcome).toBeUndefined();
  cluster.input('c1', (core) => core.transferLeadership('c2'));
  cluster.run(500);
  expect(asked.map(({ outcome }) => outcome?.kind)).toEqual(asked.map(() => 'signed'));
});

it('a signature that died with its leader is made again, until a later one rules it out', async () => {
  for (const goesOn of [false, true]) {
    const { cluster } = await fleet(0);
    const vote = cluster.vote({ height: 1n });
    expect(cluster.ask('c1', vote).kind).toBe('signed');
    cluster.kill('c1');
    if (goesOn) expect(cluster.ask('c2', cluster.vote({ height: 2n })).kind).toBe('signed');
    expect(cluster.ask('c3', vote).kind).toBe(goesOn ? 'denied' : 'signed');
  }
});

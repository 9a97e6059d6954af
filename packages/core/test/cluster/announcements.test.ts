import { expect, it } from 'vitest';
import { Announcements } from '../../src/signing/cluster/announcements.js';
import { Outbox } from '../../src/signing/wire/outbox.js';
import { CHAIN, CoreCluster } from '../core-cluster.js';

const NEW = 'new-1';

async function led() {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1 });
  cluster.run(2000);
  expect(cluster.leader()).toBe('c1');
  const add = (name) =>
    cluster.input(name, (core) => core.setChain({ ...cluster.chains.get(name), chainId: NEW, neverSigned: true }));
  return { cluster, add };
}

it.each([['c1 c2 c3'], ['c1 c3 c2'], ['c2 c1 c3'], ['c2 c3 c1']])(
  'while one chain is swapped for another on %s, the one that two cosigners have loses no vote',
  async (order) => {
    const { cluster, add } = await led();
    const served = new Map(cluster.names.map((name) => [name, CHAIN]));
    const { term } = cluster.core('c1').status();
    let height = 0n;
    for (const [done, swapped] of order.split(' ').entries()) {
      add(swapped);
      cluster.input(swapped, (core) => core.removeChain(CHAIN));
      served.set(swapped, NEW);
      for (let block = 0; block < 6; block++) {
        height++;
        const due = [...served].flatMap(([name, chainId]) => {
          const asked = cluster.begin(name, cluster.vote({ height, chainId }));
          return chainId === (done === 0 ? CHAIN : NEW) ? asked : [];
        });
        cluster.run(400);
        expect(due.map(({ outcome }) => outcome?.kind)).toEqual(due.map(() => 'signed'));
      }
    }
    expect(cluster.core('c1').status().term - term).toBeLessThanOrEqual(4n);
    cluster.assertNoDoubleSign();
  },
);

it('a chain that one follower has alone moves no leader, and its vote says who lacks it', async () => {
  const { cluster, add } = await led();
  const { term } = cluster.core('c1').status();
  add('c2');
  const asked = cluster.begin('c2', cluster.vote({ height: 1n, chainId: NEW }));
  cluster.run(3000);
  expect(asked.outcome).toEqual({ kind: 'gave-up', reason: expect.stringContaining('not served by c1 and c3') });
  expect(cluster.core('c1').status()).toMatchObject({ term, role: 'leader' });
});

it('a list that was lost is sent again', async () => {
  const { cluster, add } = await led();
  cluster.tamper = (_from, _to, frame) => {
    frame.served = undefined;
  };
  for (const name of cluster.names) add(name);
  cluster.run(300);
  cluster.tamper = undefined;
  cluster.run(3000);
  expect(cluster.ask('c2', cluster.vote({ height: 1n, chainId: NEW })).kind).toBe('signed');
});

it('a peer that comes back as a release without lists is asked for every chain', async () => {
  const { cluster, add } = await led();
  cluster.kill('c2');
  cluster.tamper = (from, _to, frame) => {
    if (from === 'c2') frame.served = undefined;
  };
  cluster.start('c2');
  cluster.run(2000);
  for (const name of ['c1', 'c2']) add(name);
  expect(cluster.ask('c1', cluster.vote({ height: 1n, chainId: NEW })).kind).toBe('signed');
});

it('a peer that denies having a chain does not stop the others', async () => {
  const { cluster } = await led();
  cluster.tamper = (from, _to, frame) => {
    if (from === 'c2') frame.served = { chainIds: [] };
  };
  cluster.run(3500);
  expect(cluster.ask('c3', cluster.vote({ height: 1n })).kind).toBe('signed');
});

it("heartbeats do not put off a follower's frame for another follower", async () => {
  const { cluster } = await led();
  const told = new Set();
  cluster.tamper = (_from, to, frame) => {
    if (frame.served?.chainIds.length === 0) told.add(to);
  };
  cluster.input('c2', (core) => core.removeChain(CHAIN));
  cluster.run(250);
  expect([...told].sort()).toEqual(['c1', 'c3']);
});

it('a list that a full queue refuses costs no vote', async () => {
  const { cluster, add } = await led();
  add('c1');
  cluster.isFull = (from) => from === 'c2';
  add('c2');
  cluster.run(110);
  cluster.isFull = undefined;
  const asked = cluster.begin('c1', cluster.vote({ height: 1n, chainId: NEW }));
  cluster.run(250);
  expect(asked.outcome?.kind).toBe('signed');
});

it('raw bytes that too few serve say who lacks the chain', async () => {
  const { cluster } = await led();
  const rawBytes = { 'sign-bytes': ['a-prefix'] };
  cluster.input('c2', (core) => core.setChain({ ...cluster.chains.get('c2'), rawBytes }));
  for (const name of ['c1', 'c3']) cluster.input(name, (core) => core.removeChain(CHAIN));
  expect(cluster.askRaw('c2', 'sign-bytes', Buffer.from('a-prefix 1'))).toEqual({
    kind: 'gave-up',
    reason: expect.stringContaining('not served by c1 and c3'),
  });
});

it('no list waits for a peer that has gone', () => {
  const outbox = new Outbox(new Uint8Array());
  const announcements = new Announcements({ chains: new Map(), outbox, connections: new Map([['c2', {}]]) }, 0);
  for (const peer of ['c2', 'c3']) announcements.frameLost(peer);
  expect([outbox.has('c2'), outbox.has('c3')]).toEqual([true, false]);
});

it('a note is repeated while its chain is unsettled, once after that, and after a lost frame', () => {
  const told: number[] = [];
  let second = 0;
  const notes = { tell: () => told.push(second), isUnsettled: () => second <= 2, hasHistory: () => true };
  const [chains, connections] = [new Map([[CHAIN, {}]]), new Map([['c2', {}]])];
  const announcements = new Announcements({ chains, connections, notes, outbox: new Outbox(new Uint8Array()) }, 0);
  for (second = 1; second <= 7; second++) {
    if (second === 6) announcements.frameLost('c2');
    announcements.tick(1000 * second);
  }
  expect(told).toEqual([1, 2, 3, 6]);
});

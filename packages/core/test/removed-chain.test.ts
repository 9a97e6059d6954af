import { describe, expect, it } from 'vitest';
import type { CoreChain } from '../src/signing/types.js';
import { CHAIN, CoreCluster } from './core-cluster.js';
import { EpochCluster } from './epochs/epoch-cluster.js';

const SIDE = 'side-1';
const ABC = ['a', 'b', 'c'];

async function led(): Promise<{ cluster: CoreCluster; leader: string; followers: string[] }> {
  const cluster = await CoreCluster.create({ seed: 3 });
  cluster.run(3000, () => cluster.leader() !== undefined);
  cluster.run(300);
  const leader = cluster.leader() ?? '';
  return { cluster, leader, followers: cluster.names.filter((name) => name !== leader) };
}

function chainOf(cluster: CoreCluster, name: string): CoreChain {
  const chain = cluster.chains.get(name);
  if (chain === undefined) throw new Error(`no chain of ${name}`);
  return chain;
}

function addSide(cluster: CoreCluster, name: string): void {
  cluster.input(name, (core) => core.setChain({ ...chainOf(cluster, name), chainId: SIDE, neverSigned: true }));
}

describe('a chain that is removed while running', () => {
  it('a removed chain keeps its mark and its shares, and refuses a conflict when it comes back', () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('a', 5n, 1)).toBe('signed');
    const entry = cluster.core('a').signedChain(CHAIN);
    if (entry === undefined) throw new Error('no chain');
    for (const name of ABC) cluster.input(name, (core) => core.removeChain(CHAIN));
    expect(cluster.vote('a', 6n)).toBe('denied');
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
    cluster.run(2000);
    expect(cluster.epochs()).toEqual([2, 2, 2]);
    expect(cluster.vote('a', 6n)).toBe('denied');
    // As an entry with `floor: "0"` says it.
    const { limits, rawBytes } = entry;
    for (const name of ABC)
      expect(
        cluster.input(name, (core) => core.setChain({ chainId: CHAIN, limits, rawBytes, neverSigned: true })),
      ).toBeUndefined();
    expect([cluster.vote('b', 5n, 2), cluster.vote('b', 6n, 2)]).toEqual(['denied', 'signed']);
  });

  it('its shares are forgotten only while no change needs them, and its mark stays', () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('a', 5n)).toBe('signed');
    const marked = ABC.filter((name) => cluster.core(name).lastSigned(CHAIN).height === 5n);
    const [busy = '', free = ''] = marked;
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), [busy]);
    expect([busy, free].map((name) => cluster.input(name, (core) => core.forgetChain(CHAIN)))).toEqual([false, true]);
    expect([busy, free].map((name) => cluster.core(name).status().sharedChainIds)).toEqual([[CHAIN], []]);
    expect(cluster.core(free).lastSigned(CHAIN).height).toBe(5n);
  });

  it('a share that waits for the disk while its chain is removed does not leave, and does not stop the process', async () => {
    const { cluster, leader, followers } = await led();
    for (const name of followers) cluster.slowDisks.set(name, 15);
    const isMarked = (name: string): boolean => cluster.core(name).marks().length > 0;
    cluster.begin(leader, cluster.vote({ height: 1n }));
    expect(cluster.run(100, () => followers.some(isMarked))).toBe(true);
    cluster.run(5);
    const shares: string[] = [];
    cluster.tamper = (from, _to, frame) => {
      if (frame.shareReplies.some((reply) => reply.shares.length > 0)) shares.push(from);
    };
    for (const name of followers) cluster.input(name, (core) => core.removeChain(CHAIN));
    cluster.run(300);
    expect(shares).toEqual([]);
    expect(cluster.members.map(({ stopped }) => stopped)).toEqual([undefined, undefined, undefined]);
  });

  it('a leader that lacks a chain does not cost the others their votes while an operator removes or adds it one cosigner at a time', async () => {
    const { cluster, leader, followers } = await led();
    let height = 0n;
    /** Nodes at each of these cosigners ask for both chains at once. */
    const signs = (sideAt: readonly string[]): void => {
      height++;
      const asked = [
        ...cluster.names.map((name) => cluster.begin(name, cluster.vote({ height }))),
        ...sideAt.map((name) => cluster.begin(name, cluster.vote({ height, chainId: SIDE }))),
      ];
      cluster.run(500, () => asked.every(({ outcome }) => outcome !== undefined));
      expect(asked.map(({ outcome }) => outcome?.kind)).toEqual(asked.map(() => 'signed'));
    };
    for (const name of followers) addSide(cluster, name);
    signs(followers);
    addSide(cluster, leader);
    signs(cluster.names);
    const next = cluster.leader() ?? '';
    const others = cluster.names.filter((name) => name !== next);
    cluster.input(next, (core) => core.removeChain(SIDE));
    signs(others);
    signs(others);
    for (const name of others) {
      cluster.input(name, (core) => core.removeChain(SIDE));
      signs([]);
    }
    cluster.assertNoDoubleSign();
  });
});

it.each([0, 1])(
  'if the leader and follower %i each lack another chain, the cosigner that has both leads',
  async (at) => {
    const { cluster, leader, followers } = await led();
    const [lacking, whole] = [followers[at], followers[1 - at]];
    for (const name of followers) addSide(cluster, name);
    cluster.input(lacking, (core) => core.removeChain(CHAIN));
    for (let height = 1n; height <= 4n; height++) {
      for (const [name, chainId] of [
        [lacking, SIDE],
        [leader, CHAIN],
      ]) {
        const asked = cluster.begin(name, cluster.vote({ height, chainId }));
        cluster.run(300);
        expect(asked.outcome?.kind).toBe('signed');
      }
    }
    expect(cluster.leader()).toBe(whole);
    cluster.assertNoDoubleSign();
  },
);

it('if each member lacks another chain, the leader stays, and the status names the chain that is not signed', async () => {
  const { cluster, leader, followers } = await led();
  const [first = '', second = ''] = followers;
  const { term } = cluster.core(leader).status();
  for (const name of [leader, first])
    cluster.input(name, (core) => core.setChain({ ...chainOf(cluster, name), chainId: 'third', neverSigned: true }));
  cluster.input(first, (core) => core.removeChain(CHAIN));
  for (const name of followers) addSide(cluster, name);
  cluster.run(200);
  const reason = expect.stringContaining(`the leader ${leader} does not serve it`);
  expect(cluster.ask(second, cluster.vote({ height: 1n, chainId: SIDE }))).toEqual({ kind: 'gave-up', reason });
  expect(cluster.core(second).status()).toMatchObject({
    term,
    chains: [{ leaderProblem: undefined }, { leaderProblem: reason }],
  });
});

it.each([0, 1])('a leader that lacks a chain does not hand over to follower %i if its disk is slow', async (at) => {
  const { cluster, leader, followers } = await led();
  const [slow, quick] = [followers[at], followers[1 - at]];
  cluster.slowDisks.set(slow, 20);
  for (const [height, name] of followers.entries()) cluster.ask(name, cluster.vote({ height: BigInt(height + 1) }));
  cluster.run(300);
  expect(cluster.leader()).toBe(leader);
  for (const name of followers) addSide(cluster, name);
  expect(cluster.ask(quick, cluster.vote({ height: 1n, chainId: SIDE })).kind).toBe('signed');
  expect(cluster.leader()).toBe(quick);
});

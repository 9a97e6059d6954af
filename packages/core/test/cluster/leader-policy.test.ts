import { describe, expect, it } from 'vitest';
import { rank } from '../../src/signing/cluster/leader-policy.js';
import { CoreCluster } from '../core-cluster.js';
import { oneView } from './one-view.js';

const LONG_MS = 20_000;

describe('the leader policy', () => {
  it('ranks by the chains of healthy members, then all chains, then health, then speed, then nearness to the nodes', () => {
    const member = { isTrusted: true, worth: 1, healthyWorth: 0, isQuick: true, isSidelined: false, isNear: false };
    const candidates = () => [
      { ...member, name: 'sick', isSidelined: true, isNear: true },
      { ...member, name: 'slow', isQuick: false, isNear: true },
      { ...member, name: 'far' },
      { ...member, name: 'near', isNear: true },
      { ...member, name: 'most', worth: 2, isSidelined: true },
      { ...member, name: 'healthy', healthyWorth: 1 },
    ];
    expect(rank({ candidates }).map(({ name }) => name)).toEqual(['healthy', 'most', 'near', 'far', 'slow', 'sick']);
  });

  it('the ranking puts a chain of high priority before any number of lower ones', () => {
    const { view, chains, run, to } = oneView();
    for (const chainId of 'pqrs') chains.set(chainId, {});
    for (const [peer, chainIds] of Object.entries({ b: [...'hxpq'], c: [...'hyrs'] }))
      view.heard(peer, {
        served: { chainIds, priorities: { high: [0], low: [] } },
      });
    run(500);
    expect(to).toEqual(['b']);
  });

  it('keeps the leader on a tie', () => {
    for (const leader of 'abc') {
      const { view, policy, serves, run, to } = oneView({ leader });
      serves('b', 'yz');
      serves('c', 'xz');
      expect(rank(view, leader)[0]?.name).toBe(leader);
      run(LONG_MS, () => {
        policy.asked('z', undefined);
        policy.uselessAnswer('b', 'x');
      });
      expect(to).toEqual([]);
    }
  });

  it('takes over from a leader that cannot sign and does not hand over', () => {
    const { serves, run, to } = oneView({ leader: 'b' });
    serves('b', 'y');
    run(1500);
    expect(to).toEqual([]);
    run(10_000);
    expect(to).toEqual(['a']);
  });

  it('leaves a leader whose answers are useless, and does not go back to it', () => {
    const { state, chains, policy, ask, run, to } = oneView({ leader: 'b' });
    for (const moves of [[], [], ['a'], ['a']]) {
      policy.uselessAnswer('b', 'x');
      expect(to).toEqual(moves);
    }
    state.leader = 'a';
    policy.roleChanged(true);
    run(LONG_MS, () => ask('b'));
    chains.delete('x');
    run(5000, () => ask('b'));
    expect(to).toEqual(['a', 'c']);
  });

  it('waits out a short advantage, unless a vote waits', () => {
    const { chains, ask, run, to } = oneView();
    chains.delete('x');
    run(200);
    expect(to).toEqual([]);
    run(100, () => ask('c'));
    expect(to).toEqual(['c']);
  });

  it('tries each member once in a cooldown, however often a peer changes its list', () => {
    const { chains, policy, serves, ask, run, to } = oneView();
    chains.delete('x');
    for (let round = 0; round < 40; round++) {
      policy.roleChanged(true);
      serves('b', round % 2 === 0 ? 'xy' : 'y');
      run(200, () => ask('b'));
    }
    expect(to).toEqual(['b', 'c']);
  });

  it('chooses a peer with the most chains if the operator names none', () => {
    const { policy, serves, to } = oneView();
    serves('b', 'y');
    policy.handOver(undefined);
    expect(to).toEqual(['c']);
  });
});

describe('a leader hands over', () => {
  it('to the cosigner through which all nodes ask, and does not try again for ten minutes', () => {
    const { run, to, ask } = oneView();
    run(600_000, () => ask('b'));
    expect(to).toEqual(['b']);
    run(LONG_MS, () => ask('b'));
    expect(to).toEqual(['b', 'b']);
  });

  it('to one of two others that serve nodes, even if they ask in turn', () => {
    const { state, run, to, ask } = oneView();
    run(11_000, () => ask(state.nowMs % 200 === 0 ? 'b' : 'c'));
    expect(to).toEqual(['b']);
  });

  it('to the one of two that reaches all, even if the other one asks last', () => {
    const { run, to, ask } = oneView();
    run(LONG_MS, () => {
      ask('c');
      ask('b', false);
    });
    expect(to).toEqual(['c']);
  });

  it('but not within ten seconds after a request of its own nodes', () => {
    const { run, to, ask } = oneView();
    run(LONG_MS, () => ask('a'));
    run(9900, () => ask('b'));
    expect(to).toEqual([]);
  });

  it.each([
    ['its own nodes ask too', {}, 'bbbbbbbab', LONG_MS],
    ['only its own nodes ask', {}, 'a', LONG_MS],
    ['it has led for a short time only', {}, 'b', 9900],
    ['a node waits for an answer', { busy: true }, 'b', LONG_MS],
    ['the other one lacks entries', { lags: true }, 'b', LONG_MS],
    ['the other one may not lead yet', { joining: 'b' }, 'b', LONG_MS],
    ['the other one is slow', { slow: 'b' }, 'b', LONG_MS],
    ['it leads no more', { leader: 'c' }, 'b', LONG_MS],
  ])('but not if %s', (_, state, through, forMs) => {
    const { run, to, ask } = oneView(state);
    run(forMs, () => ask(through));
    expect(to).toEqual([]);
  });

  it('but not to one that lacks a chain, or a connection that the leader has', () => {
    const { serves, run, to, ask } = oneView();
    serves('c', 'x');
    run(LONG_MS, () => {
      ask('b', false);
      ask('c');
    });
    expect(to).toEqual([]);
  });
});

it('the leadership goes to the only cosigner that serves a node, and no vote is lost', async () => {
  const cluster = await CoreCluster.create({ seed: 4 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const served = cluster.names.find((name) => name !== cluster.leader()) as string;
  for (let height = 1n; height <= 60n; height++) {
    expect(cluster.ask(served, cluster.vote({ height })).kind).toBe('signed');
    cluster.run(250);
  }
  expect(cluster.leader()).toBe(served);
});

/**
 * Lets the node of one cosigner ask for 120 votes, half a minute.
 *
 * @returns how long the last ones took, ms
 */
function voteThrough(cluster: CoreCluster, served: string): number[] {
  const tookMs: number[] = [];
  for (let height = 1n; height <= 120n; height++) {
    const sinceMs = cluster.nowMs;
    expect(cluster.ask(served, cluster.vote({ height })).kind).toBe('signed');
    tookMs.push(cluster.nowMs - sinceMs);
    cluster.run(250);
  }
  return tookMs.slice(-20);
}

async function ledByAnother(members: number, threshold: number) {
  const cluster = await CoreCluster.create({ seed: 4, members, threshold });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(500);
  const leader = cluster.leader() as string;
  const [served, ...others] = cluster.names.filter((name) => name !== leader) as [string, ...string[]];
  return { cluster, leader, served, others };
}

it.each([
  [3, 3],
  [5, 4],
])(
  '%i members, threshold %i: a cosigner that reaches too few does not get the leadership',
  async (members, threshold) => {
    const { cluster, leader, served, others } = await ledByAnother(members, threshold);
    const majority = Math.floor(members / 2) + 1;
    for (const name of others.slice(0, members - majority)) cluster.partition(served, name);
    voteThrough(cluster, served);
    expect(cluster.leader()).toBe(leader);
  },
);

it('a leader without a node gives the leadership to a cosigner of two sentries, where it stays', async () => {
  const { cluster, served, others } = await ledByAnother(3, 2);
  const leaders = new Set<string | undefined>();
  for (let height = 1n; height <= 160n; height++) {
    for (const name of [served, ...others]) expect(cluster.ask(name, cluster.vote({ height })).kind).toBe('signed');
    cluster.run(250);
    if (height > 60n) leaders.add(cluster.leader());
  }
  expect([[served], others]).toContainEqual([...leaders]);
});

it('a cosigner with a slow disk does not get the leadership, because every vote would wait for it', async () => {
  const { cluster, served } = await ledByAnother(3, 2);
  cluster.slowDisks.set(served, 100);
  expect(Math.max(...voteThrough(cluster, served))).toBeLessThan(100);
});

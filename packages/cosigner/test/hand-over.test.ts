import { describe, expect, it } from 'vitest';
import { HandOver } from '../src/core/requests/hand-over.js';
import { CoreCluster } from './core-cluster.js';

const LONG_MS = 20_000;

function leader(state: { leads?: boolean; busy?: boolean; lags?: boolean; joins?: boolean; slow?: boolean } = {}) {
  const to: (string | undefined)[] = [];
  const handOver = new HandOver(
    {
      leadsMsMin: undefined,
      log: {
        isLeader: state.leads ?? true,
        hasAll: () => state.lags !== true,
        transferLeadership: (name) => {
          to.push(name);
          return undefined;
        },
      },
      sessions: { measureAnew: () => {}, isQuick: () => state.slow !== true },
      isBusy: () => state.busy ?? false,
      isAdmitted: () => state.joins !== true,
    },
    0,
  );
  const ask = (cosigners: readonly string[], reachesAll = true) => {
    for (const peer of cosigners)
      handOver.asked(peer === 'a' ? undefined : { peer, connectionId: peer, forwardId: 1n, reachesAll }, 0);
  };
  /** Looks twice, because the first look only begins to measure how fast the other one is. */
  const look = (nowMs: number) => {
    handOver.look(nowMs);
    handOver.look(nowMs);
  };
  return { handOver, to, ask, look };
}

const eight = (cosigner: string) => Array.from({ length: 8 }, () => cosigner);

describe('a leader hands over', () => {
  it('to the cosigner through which all nodes ask', () => {
    const { look, to, ask } = leader();
    ask(eight('b'));
    look(LONG_MS);
    expect(to).toEqual(['b']);
  });

  it('to one of two others that serve nodes, even if they ask in turn while it measures', () => {
    const { handOver, to, ask } = leader();
    ask([...'cbcbcbcb']);
    handOver.look(LONG_MS);
    ask(['c']);
    handOver.look(LONG_MS);
    expect(to).toEqual(['b']);
  });

  it('to the one of two that reaches all, even if the other one asks last', () => {
    const { look, to, ask } = leader();
    ask(eight('b'));
    ask(['c'], false);
    look(LONG_MS);
    expect(to).toEqual(['b']);
  });

  it('but not within ten seconds after a request of its own nodes', () => {
    const { handOver, look, to, ask } = leader();
    handOver.asked(undefined, LONG_MS);
    ask(eight('b'));
    look(LONG_MS + 9999);
    expect(to).toEqual([]);
  });

  it.each([
    ['its own nodes ask too', {}, [...eight('b').slice(1), 'a', 'b'], LONG_MS],
    ['only its own nodes ask', {}, eight('a'), LONG_MS],
    ['it has led for a short time only', {}, eight('b'), 9999],
    ['a node waits for an answer', { busy: true }, eight('b'), LONG_MS],
    ['the other one lacks entries', { lags: true }, eight('b'), LONG_MS],
    ['the other one may not lead yet', { joins: true }, eight('b'), LONG_MS],
    ['the other one is slow', { slow: true }, eight('b'), LONG_MS],
    ['it leads no more', { leads: false }, eight('b'), LONG_MS],
  ])('but not if %s', (_, state, cosigners, nowMs) => {
    const { look, to, ask } = leader(state);
    ask(cosigners);
    look(nowMs);
    expect(to).toEqual([]);
  });

  it('but not to one that has lost a connection that the leader has', () => {
    const { look, to, ask } = leader();
    ask(eight('b'), false);
    look(LONG_MS);
    expect(to).toEqual([]);
  });

  it('and does not try again for ten minutes if it still leads', () => {
    const { handOver, look, to, ask } = leader();
    ask(eight('b'));
    look(LONG_MS);
    handOver.restart(LONG_MS + 1);
    ask(eight('b'));
    look(LONG_MS + 599_999);
    expect(to).toEqual(['b']);
    look(LONG_MS + 600_000);
    expect(to).toEqual(['b', 'b']);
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

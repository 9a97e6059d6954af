/**
 * Only the leader believes a far height, and marks it. The others must sign on under that leader,
 * because a cluster whose other chains are signed has no reason to elect another.
 */

import { expect, it } from 'vitest';
import { CHAIN, CoreCluster } from './core-cluster.js';

async function withCredulousLeader(members = 3, threshold = 2) {
  const cluster = await CoreCluster.create({ seed: 1, chainHeight: 0n, members, threshold });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const leader = cluster.leader() ?? '';
  expect(cluster.ask(leader, cluster.vote({ height: 1n })).kind).toBe('signed');
  cluster.input(leader, (core) => core.allowJump(CHAIN, 5000n, () => {}));
  cluster.run(100);
  const { term } = cluster.core(leader).status();
  return {
    cluster,
    leader,
    followers: cluster.names.filter((name) => name !== leader),
    askBriefly(height: bigint, forMs = 100) {
      const asked = cluster.begin(leader, cluster.vote({ height }));
      cluster.run(forMs);
      asked.withdraw();
    },
    expectSigned() {
      expect(cluster.ask(leader, cluster.vote({ height: 2n }), undefined, 300).kind).toBe('signed');
      const status = cluster.core(leader).status();
      expect([status.term, status.chains[0]?.mark?.height]).toEqual([term, 5000n]);
    },
  };
}

it('signs on after both members of a session have refused a far height', async () => {
  const { cluster, askBriefly, expectSigned } = await withCredulousLeader();
  askBriefly(5000n);
  // This is below the leader's mark, so it asks both followers at once.
  askBriefly(4000n);
  cluster.run(50);
  expectSigned();
});

it('signs on while the node still waits for that height', async () => {
  const { cluster, leader, askBriefly, expectSigned } = await withCredulousLeader();
  askBriefly(5000n);
  cluster.begin(leader, cluster.vote({ height: 4000n }));
  cluster.run(50);
  expectSigned();
});

it('signs on while far requests are always on their way', async () => {
  const { cluster, leader, askBriefly } = await withCredulousLeader();
  askBriefly(5000n);
  cluster.apartMs = 40;
  askBriefly(4000n, 30);
  const honest = cluster.begin(leader, cluster.vote({ height: 2n }));
  for (let height = 4001n; height <= 4015n; height++) askBriefly(height, 30);
  expect(honest.outcome?.kind).toBe('signed');
});

it('signs on with three of five after one far request', async () => {
  const { cluster, followers, askBriefly, expectSigned } = await withCredulousLeader(5, 3);
  cluster.kill(followers[0] ?? '');
  askBriefly(5000n);
  cluster.run(50);
  expectSigned();
});

it.each(['shareRequests', 'shareReplies'] as const)('signs on if the %s of a far height are lost', async (lost) => {
  const { cluster, askBriefly, expectSigned } = await withCredulousLeader();
  cluster.isFull = (_from, _to, frame) => frame[lost].length > 0;
  askBriefly(5000n);
  cluster.isFull = undefined;
  expectSigned();
});

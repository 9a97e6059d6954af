import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

/** Longer than any pause between two heartbeats. */
const IDLE_MS = 60;

it('a cosigner needs few ticks while nothing happens, and many while a node waits', async () => {
  const cluster = await CoreCluster.create({ seed: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(2000);
  const follower = cluster.names.find((name) => name !== cluster.leader()) as string;
  const longest = () => {
    let quietMs = 0;
    cluster.run(300, () => {
      quietMs = Math.max(quietMs, cluster.core(follower).quietMs);
      return false;
    });
    return quietMs;
  };
  expect(longest()).toBeGreaterThan(IDLE_MS);
  for (const name of cluster.names) if (name !== follower) cluster.partition(name, follower);
  cluster.begin(follower, cluster.vote({ height: 1n }));
  expect(longest()).toBeLessThanOrEqual(10);
});

it('no input puts off a tick that is due: a peer that sends an empty frame every 4 ms does not stop the time', async () => {
  const cluster = await CoreCluster.create({ seed: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(500);
  const leader = cluster.leader() as string;
  const [dead, liar] = cluster.names.filter((name) => name !== leader) as [string, string];
  cluster.kill(dead);
  // The liar signs nothing, so the request can only end at its deadline.
  cluster.tamper = (from, _, frame) => {
    if (from === liar) frame.shareReplies = [];
  };
  const asked = cluster.begin(leader, cluster.vote({ height: 9n }));
  for (let waitedMs = 0; waitedMs < 3000; waitedMs += 4) {
    cluster.run(4);
    cluster.deliver(liar, leader, new Uint8Array());
  }
  expect(asked.outcome?.kind).toBe('gave-up');
});

it('the next tick is due at a fixed time, so no other input makes an election later', async () => {
  const cluster = await CoreCluster.create({ seed: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(2000);
  const follower = cluster.core(cluster.names.find((name) => name !== cluster.leader()) as string);
  const { quietMs } = follower;
  cluster.nowMs += 20;
  expect(follower.quietMs).toBeCloseTo(quietMs - 20);
});

it('a vote after a calm moment does not make a tick due at once', async () => {
  const cluster = await CoreCluster.create({ seed: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(2000);
  const leader = cluster.leader() as string;
  expect(cluster.run(300, () => cluster.core(leader).quietMs > 40)).toBe(true);
  cluster.run(20);
  cluster.begin(leader, cluster.vote({ height: 1n }));
  expect(cluster.core(leader).quietMs).toBeCloseTo(10);
});

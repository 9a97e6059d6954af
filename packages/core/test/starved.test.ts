/** A verdict of sickness needs the pulses of peers, and a starved cosigner can lose its connections first. */

import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

/** The leader stalls so often for 480 ms, and then loses so many peers. @returns the time until it lets its nodes go */
async function keepsNodesMs(stalls, lostPeers) {
  const cluster = await CoreCluster.create({ seed: 1 });
  cluster.run(2000);
  const member = cluster.member(cluster.leader());
  const { run } = member;
  for (let stall = 0; stall < stalls; stall++) {
    const unread = [];
    member.run = (input) => unread.push(input);
    cluster.run(480);
    member.run = run;
    for (const input of unread) run(input);
    cluster.run(20);
  }
  const others = cluster.names.filter((name) => name !== member.name);
  const leaderFirst = new Set([...others.filter((name) => name === cluster.leader()), ...others]);
  for (const other of [...leaderFirst].slice(0, lostPeers)) cluster.partition(member.name, other);
  const lostMs = cluster.nowMs;
  cluster.run(3000, () => member.leftNodesMs >= lostMs);
  return cluster.nowMs - lostMs;
}

it('a starved cosigner lets its nodes go when it has lost all peers', async () => {
  expect(await keepsNodesMs(3, 2)).toBeLessThan(200);
});

it.each([
  ['has had one hiccup', 1, 2],
  ['is starved, but still has a peer', 3, 1],
])('a cosigner waits a second for a leader if it %s', async (_, stalls, lostPeers) => {
  expect(await keepsNodesMs(stalls, lostPeers)).toBeGreaterThanOrEqual(1000);
});

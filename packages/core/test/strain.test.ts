import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

/** A cluster whose members have stalled so often while they held a request. */
async function stalled(times: number, stallMs = 150) {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1 });
  cluster.run(2000);
  for (let height = 1n; height <= times; height++) {
    for (const name of cluster.names) cluster.begin(name, cluster.vote({ height }));
    cluster.nowMs += stallMs;
    cluster.run(100);
  }
  return cluster;
}

/** No frame arrives any more. @returns the time until some member gives the leader up */
function patienceMs(cluster: CoreCluster) {
  const [leader, sinceMs] = [cluster.leader(), cluster.nowMs];
  expect(leader).toBeDefined();
  cluster.apartMs = 60_000;
  cluster.run(10_000, () => cluster.names.some((name) => cluster.core(name).leader !== leader));
  return cluster.nowMs - sinceMs;
}

it('overloaded cosigners keep their leader through a second of silence, but not through two', async () => {
  const waitedMs = patienceMs(await stalled(20));
  expect(waitedMs).toBeGreaterThan(1000);
  expect(waitedMs).toBeLessThan(2000);
});

it('they are as quick as ever when the overload is over', async () => {
  const cluster = await stalled(20);
  cluster.run(20_000);
  expect(patienceMs(cluster)).toBeLessThan(600);
});

it('one long pause is no overload', async () => {
  expect(patienceMs(await stalled(1, 2000))).toBeLessThan(800);
});

it('overloaded cosigners replace a killed leader at once', async () => {
  const cluster = await stalled(20);
  cluster.kill(cluster.leader());
  expect(cluster.run(200, () => cluster.leader() !== undefined)).toBe(true);
});

/**
 * All cosigners were stopped for some hours, and the chain went on without them. Nobody lies, no
 * disk is lost, no clock is wrong.
 */

import { expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';

const HOUR_MS = 3_600_000;
const HOUR_BLOCKS = 600n;

/**
 * Runs a chain with 6 s blocks, and then stops all cosigners for some hours. One of them has not
 * signed the last block.
 */
async function stopped(hours: number) {
  const cluster = await CoreCluster.create({ seed: 1, chainHeight: 0n });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  let chain = 0n;
  while (chain < 45n) {
    chain++;
    expect(cluster.ask('c1', cluster.vote({ height: chain })).kind).toBe('signed');
    cluster.run(6000);
  }
  const idle = cluster.names.find((name) => (cluster.core(name).status().chains[0]?.mark?.height ?? 0n) < chain);
  if (idle === undefined) throw new Error('expected a cosigner that has not signed the last height');
  for (const name of cluster.names) cluster.kill(name);
  cluster.run(100);
  cluster.wallLeapMs += hours * HOUR_MS;
  return { cluster, idle, chain: chain + BigInt(hours) * HOUR_BLOCKS };
}

function vote(cluster: CoreCluster, by: string, first: bigint): string[] {
  return Array.from({ length: 10 }, (_, at) => {
    const { kind } = cluster.ask(by, cluster.vote({ height: first + BigInt(at) }), undefined, 4000);
    cluster.run(6000);
    return kind;
  });
}

const ALL = new Array(10).fill('signed');

it.each([2, 168])(
  'after %i hours, every vote is signed, even if the leader did not sign the last one before the pause',
  async (hours) => {
    const { cluster, idle, chain } = await stopped(hours);
    for (const name of cluster.names) cluster.start(name);
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    cluster.run(500);
    if (cluster.leader() !== idle) cluster.input(cluster.leader() ?? idle, (core) => core.transferLeadership(idle));
    expect(cluster.run(2000, () => cluster.leader() === idle)).toBe(true);
    expect(vote(cluster, idle, chain + 1n)).toEqual(ALL);
  },
  60_000,
);

it('after a pause, two of three sign every vote, even if one of them did not sign the last one before it', async () => {
  const { cluster, idle, chain } = await stopped(2);
  const other = cluster.names.find((name) => name !== idle) as string;
  for (const name of [idle, other]) cluster.start(name);
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  expect(vote(cluster, other, chain + 1n)).toEqual(ALL);
}, 60_000);

/** The requests of nodes at other cosigners must not hold up the nodes of one cosigner for long. */

import { expect, it } from 'vitest';
import { CHAIN, CoreCluster } from './core-cluster.js';

const HERE = ['a', 'b', 'c'];
const BLOCK_MS = 6000;

/** All nodes here ask c1. @returns whether one of them got a signature */
function isSigned(cluster: CoreCluster, height: bigint): boolean {
  const signBytes = cluster.vote({ height });
  const asked = HERE.map((node) => cluster.begin('c1', signBytes, undefined, node));
  cluster.run(BLOCK_MS);
  return asked.some(({ outcome }) => outcome?.kind === 'signed');
}

/** @returns how many heights were missed */
function missed(cluster: CoreCluster, first: bigint, heights: number): number {
  return Array.from({ length: heights }, (_, at) => isSigned(cluster, first + BigInt(at))).filter((each) => !each)
    .length;
}

it('nodes of one cosigner get their signatures after the nodes of the others lagged for a moment and then stopped', async () => {
  const cluster = await CoreCluster.create({ seed: 1, chainHeight: 0n });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const elsewhere = (height: bigint) => {
    cluster.begin('c2', cluster.vote({ height }), undefined, 'd');
    cluster.begin('c3', cluster.vote({ height }), undefined, 'e');
    cluster.run(50);
  };
  for (let height = 1n; height <= 60n; height++) {
    elsewhere(height === 45n ? 42n : height);
    isSigned(cluster, height);
  }
  expect(missed(cluster, 61n, 40)).toBe(0);
}, 60_000);

it('two liars of seven that only report invented nodes cost three nodes of one cosigner no vote', async () => {
  const cluster = await CoreCluster.create({ seed: 1, members: 7, threshold: 5, chainHeight: 0n });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  expect(missed(cluster, 1n, 30)).toBe(0);
  const margin = ['c6', 'c7'];
  if (margin.includes(cluster.leader() ?? ''))
    cluster.input(cluster.leader() ?? '', (core) => core.transferLeadership('c2'));
  cluster.run(1000);
  let round = 0;
  cluster.tamper = (from, _to, frame) => {
    if (margin.includes(from)) frame.askedHeights.push({ chainId: CHAIN, node: from, height: 2n, round: ++round });
  };
  expect(missed(cluster, 31n, 10)).toBe(0);
  cluster.tamper = undefined;
  for (const liar of margin) cluster.kill(liar);
  expect(missed(cluster, 41n, 10)).toBe(0);
}, 60_000);

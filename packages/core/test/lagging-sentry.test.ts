import { expect, it } from 'vitest';
import { EpochCluster } from './epochs/epoch-cluster.js';

it('a sentry that is one vote behind gets it, although the leader died right after the next one', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  cluster.vote('a', 1n);
  cluster.lead('a');
  for (const height of [2n, 3n]) {
    const answer = cluster.ask('a', height);
    cluster.until(() => answer()?.kind === 'signed');
  }
  cluster.kill('a');
  expect(cluster.vote('b', 2n)).toBe('signed');
});

it('a sentry is refused the very last vote of a leader that died, once a later one is signed', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  cluster.vote('a', 1n);
  cluster.lead('a');
  const answer = cluster.ask('a', 2n);
  cluster.until(() => answer()?.kind === 'signed');
  cluster.kill('a');
  expect(cluster.vote('b', 3n)).toBe('signed');
  expect(cluster.vote('c', 2n)).toBe('denied');
});

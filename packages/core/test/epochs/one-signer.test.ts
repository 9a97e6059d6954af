/** The way back to one signer: a change to 1-of-1. */

import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

it('two of three leave, and the last one signs alone, never twice, also after a restart', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(['a'], 1, ['a', 'b']), ['a', 'b']);
  cluster.run(5000);
  expect(cluster.epochs()).toEqual([2, 0, 0]);
  // Nobody else is left.
  cluster.kill('b');
  cluster.kill('c');
  expect(cluster.vote('a', 2n)).toBe('signed');
  cluster.kill('a');
  cluster.start('a');
  expect(cluster.vote('a', 1n, 2)).toBe('denied');
  expect(cluster.vote('a', 2n, 2)).toBe('denied');
  expect(cluster.vote('a', 3n)).toBe('signed');
});

it('the last one holds the whole key: its share is the secret of the group', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.authorise(cluster.change(['b'], 1, ['a', 'b']), ['a', 'b']);
  cluster.run(5000);
  const [chain] = cluster.member('b').shareSets.at(-1)?.chains ?? [];
  expect(chain?.group.commitments).toEqual([cluster.group.groupKey]);
  expect(chain?.group.verificationShares.get(2)).toEqual(cluster.group.groupKey);
});

import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

it('a member whose disk is put back by two epochs signs nothing in the first one, with one that was away', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2, ['d', 'e', 'f']);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  cluster.kill('c');
  cluster.run(500);
  const copy = [...cluster.member('b').disk];
  const shareSets = [...cluster.member('b').shareSets];
  cluster.run(500);
  expect(cluster.vote('a', 2n)).toBe('signed');
  const next = ['a', 'b', 'd', 'e', 'f'];
  const up = ['a', 'b', 'd', 'e'];
  // f comes later, so the old shares are still there.
  cluster.authorise(cluster.change(next, 3, ['a', 'b']), up);
  cluster.until(() => up.every((name) => cluster.core(name).status().epoch.number === 2));
  cluster.run(500);
  cluster.authorise(cluster.change(next, 3, ['a', 'b', 'd']), up);
  cluster.until(() => up.every((name) => cluster.core(name).status().epoch.number === 3));
  cluster.run(500);
  expect(cluster.vote('a', 5n, 1)).toBe('signed');
  // b's disk is put back, and c's machine comes back. Everybody is up and connected.
  cluster.kill('b');
  cluster.restore('b', copy);
  expect(cluster.member('b').shareSets).toEqual(expect.arrayContaining(shareSets));
  expect(() => {
    cluster.start('b');
    cluster.start('c');
    expect(cluster.vote('b', 5n, 2), `epochs ${cluster.epochs()}`).not.toBe('signed');
  }).toThrow(/^FENCED: the others are done with the change to epoch 2/);
});

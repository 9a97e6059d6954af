import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

it('a member of the next epoch whose disk is put back signs nothing in the old one, even with one that stayed there', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2, ['d', 'e', 'f']);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  // c's machine is down, and is to be replaced. A copy of b's disk is made in these days.
  cluster.kill('c');
  cluster.run(500);
  const copy = [...cluster.member('b').disk];
  cluster.run(500);
  expect(cluster.vote('a', 2n)).toBe('signed');
  const next = ['a', 'b', 'd', 'e', 'f'];
  const change = cluster.change(next, 3, ['a', 'b']);
  cluster.authorise(change, ['a', 'b', 'd', 'e']); // f comes later, so the old shares are still there
  cluster.until(() => ['a', 'b', 'd', 'e'].every((name) => cluster.core(name).status().epoch.number === 2));
  expect(cluster.vote('a', 5n, 1)).toBe('signed');
  // The others are on their way to another epoch, so nobody speaks of the first change any more.
  cluster.authorise(cluster.change(next, 3, ['a', 'b', 'd']), ['a', 'd', 'e']);
  cluster.run(1000);
  // b's disk is put back, and c's machine comes back. Everybody is up and connected.
  cluster.kill('b');
  cluster.restore('b', copy);
  // With what b and c say, two blocks could be signed. So b must end before.
  expect(() => {
    cluster.start('b');
    cluster.start('c');
    expect(cluster.vote('b', 5n, 2)).not.toBe('signed');
  }).toThrow(/^FENCED: the others are done with the change to epoch 2/);
});

it('without a change of epoch, the fence notices it', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  cluster.kill('c');
  cluster.run(500);
  const copy = [...cluster.member('b').disk];
  expect(cluster.vote('a', 5n, 1)).toBe('signed');
  cluster.run(1000);
  cluster.kill('b');
  cluster.restore('b', copy);
  expect(() => {
    cluster.start('b');
    cluster.start('c');
    cluster.run(2000);
  }).toThrow(/older/);
});

import { expect, it } from 'vitest';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const OLD = ['a', 'b', 'c'];
const NEXT = ['d', 'e', 'f'];
const LAST = ['g', 'h', 'i'];

it('a member that has left an epoch does not begin it again, if the same change is authorised again', () => {
  const cluster = new EpochCluster(OLD, 2, [...NEXT, ...LAST]);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const first = cluster.change(NEXT, 2, ['a', 'b']);
  cluster.authorise(first, [...OLD, ...NEXT]);
  // f dies before it begins: the only death. So a, b and c keep their old shares.
  cluster.until(() => OLD.some((name) => cluster.core(name).status().isClosed));
  cluster.kill('f');
  cluster.until(() => ['d', 'e'].every((name) => cluster.core(name).status().epoch.number === 2));
  expect(cluster.vote('d', 2n)).toBe('signed');
  // The key goes on to the third epoch. d and e are in none then.
  cluster.authorise(cluster.change(LAST, 2, ['d', 'e']), ['d', 'e', ...LAST]);
  cluster.run(3000);
  expect(cluster.epochs()).toEqual([1, 1, 1, 0, 0, -1, 3, 3, 3]);
  expect(cluster.vote('g', 5n, 1)).toBe('signed');
  // a and b restart. The operators of d and e authorise the first change again.
  for (const name of ['a', 'b']) {
    cluster.kill(name);
    cluster.start(name);
  }
  cluster.run(500);
  const problems = ['d', 'e'].map((name) => cluster.input(name, (core) => core.changeEpoch(first, () => {})));
  cluster.run(5000);
  const found = `epochs ${cluster.epochs()}; ${problems}`;
  expect(cluster.vote('d', 5n, 2), found).not.toBe('signed');
});

it('a member that has left an epoch takes part in no other change from it', () => {
  const cluster = new EpochCluster(OLD, 2, NEXT);
  const late = cluster.change(OLD, 2, ['a', 'b']);
  cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...OLD, ...NEXT]);
  cluster.until(() => cluster.epochs().join() === '0,0,0,2,2,2');
  expect(cluster.input('a', (core) => core.changeEpoch(late, () => {}))).toMatch(/epoch 1 is over/);
});

it.each([
  ['stays', 'a'],
  ['leaves', 'c'],
])('a member that %s shows a change as ending until it asks to destroy its old shares', (_, name) => {
  const cluster = new EpochCluster(OLD, 2, ['d']);
  cluster.authorise(cluster.change(['a', 'b', 'd'], 2, ['a', 'b']), [...OLD, 'd']);
  const status = () => cluster.core(name).status();
  cluster.until(() => status().change !== undefined);
  cluster.until(() => status().change === undefined);
  expect([status().isEnding, cluster.member(name).destroyed]).toEqual([true, []]);
  cluster.until(() => !status().isEnding);
  expect(cluster.member(name).destroyed).toEqual([CHAIN]);
});

/** All stores are gone or older, and the operators run `recover`. */

import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { CHAIN, EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c'];

/** A cluster that has signed up to height 10, with all cosigners stopped. */
function stopped(): EpochCluster {
  const cluster = new EpochCluster(ALL, 2);
  for (let height = 1n; height <= 10n; height++) expect(cluster.vote('a', height)).toBe('signed');
  for (const name of ALL) cluster.kill(name);
  return cluster;
}

const joining = (cluster: EpochCluster, name: string) => cluster.core(name).status().isJoining;

it('recovered cosigners sign above the floor, and nothing at or below it', () => {
  const cluster = stopped();
  for (const name of ALL) cluster.recover(name, 20n, []);
  cluster.run(1000);
  expect(cluster.vote('a', 20n, 2)).not.toBe('signed');
  // The first height that is asked for may be one that was signed, if the floor is older.
  expect(cluster.vote('a', 21n)).toBe('signed');
  expect(cluster.vote('b', 22n)).toBe('signed');
});

it('a recovered cosigner waits for the others, and for no one who is lost', () => {
  const cluster = stopped();
  cluster.recover('a', 20n, ['c']);
  cluster.run(1000);
  expect(joining(cluster, 'a')).toBe(true);
  cluster.recover('b', 20n, ['c']);
  cluster.run(1000);
  expect([joining(cluster, 'a'), joining(cluster, 'b')]).toEqual([false, false]);
  expect(cluster.vote('a', 21n)).toBe('signed');
});

it('all sign above what one of the old stores still knows, if the floor was too low', () => {
  const cluster = stopped();
  cluster.recover('a', 5n, [], [floorMark(10n, CHAIN, 1)]);
  for (const name of ['b', 'c']) cluster.recover(name, 5n, []);
  cluster.run(1000);
  cluster.kill('a');
  expect(cluster.vote('b', 10n, 2)).not.toBe('signed');
  expect(cluster.vote('b', 11n)).toBe('signed');
});

it('a cosigner with its old store signs nothing with those that were recovered', () => {
  const cluster = stopped();
  cluster.recover('a', 20n, ['c']);
  cluster.start('c');
  cluster.run(3000);
  expect(cluster.vote('c', 10n, 2)).not.toBe('signed');
  expect(joining(cluster, 'a')).toBe(true);
});

it('a cosigner that was lost and comes back with its old store ends, and says that the others were recovered', () => {
  const cluster = stopped();
  for (const name of ['a', 'b']) cluster.recover(name, 20n, ['c']);
  cluster.run(1000);
  expect(() => {
    cluster.start('c');
    cluster.run(3000);
  }).toThrow(/^FENCED: a and b were recovered without this store|^FENCED: b and a were recovered without this store/);
  cluster.kill('c');
  expect(cluster.vote('a', 21n)).toBe('signed');
});

it('a cosigner that was lost and is recovered later is refused: the others took part without it', () => {
  const cluster = stopped();
  for (const name of ['a', 'b']) cluster.recover(name, 20n, ['c']);
  cluster.run(1000);
  expect(cluster.vote('a', 21n)).toBe('signed');
  expect(() => {
    cluster.recover('c', 20n, []);
    cluster.run(1000);
  }).toThrow(/took part before this store was made/);
});

it('after a recovery, a change replaces who was lost', () => {
  const cluster = stopped();
  for (const name of ['a', 'b']) cluster.recover(name, 20n, ['c']);
  cluster.run(1000);
  cluster.renew('c');
  cluster.authorise(cluster.change(ALL, 2, ['a', 'b'], ['c']), ALL);
  cluster.until(() => ALL.every((name) => cluster.core(name).status().epoch.number === 3));
  cluster.kill('a');
  // Nothing was signed since the recovery, so the first height above the floor is still left out.
  expect([cluster.vote('c', 30n), cluster.vote('c', 31n)]).toEqual(['denied', 'signed']);
});

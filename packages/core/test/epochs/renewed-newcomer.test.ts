import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

for (const isRenewed of [false, true])
  it(`the next epoch signs without one member, if a newcomer ${isRenewed ? 'got a new store before anything was dealt' : 'has its first store'}`, () => {
    const cluster = new EpochCluster(['a', 'b', 'c'], 2, ['d']);
    expect(cluster.vote('a', 1n)).toBe('signed');
    const change = cluster.change(['a', 'c', 'd'], 2, ['a', 'b']);
    cluster.authorise(change, ['c', 'd']);
    cluster.run(500);
    // d's disk breaks. Nobody has dealt yet, and a and b have not even authorised the change.
    if (isRenewed) {
      cluster.renew('d');
      cluster.authorise(change, ['d']);
      cluster.run(500);
    }
    cluster.authorise(change, ['a', 'b']);
    cluster.run(20_000);
    expect(cluster.epochs()).toEqual([2, 0, 2, 2]);
    expect(cluster.vote('a', 2n)).toBe('signed');
    cluster.kill('a'); // The only death.
    cluster.run(10_000);
    const fenced = cluster.member('c').events.filter(({ kind }) => kind === 'fenced');
    expect(
      ['c', 'd'].map((name) => cluster.vote(name, 3n)),
      JSON.stringify(fenced[0]),
    ).toContain('signed');
  });

it('the old store of a member that has got a new one learns that it is out, and its shares are destroyed', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.kill('c');
  const { disk, storeId, shareSets } = cluster.member('c');
  cluster.renew('c');
  cluster.authorise(cluster.change(['a', 'b', 'c'], 2, ['a', 'b'], ['c']), ['a', 'b', 'c']);
  cluster.until(() => cluster.epochs().join() === '2,2,2');
  cluster.run(1000);
  // The new machine is stopped, and the old disk is started again.
  cluster.kill('c');
  Object.assign(cluster.member('c'), { storeId, shareSets });
  cluster.restore('c', disk);
  cluster.start('c');
  cluster.run(5000);
  expect(cluster.epochs()).toEqual([2, 2, 0]);
  expect(cluster.member('c').shareSets).toEqual([]);
});

import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

const OLD = ['a', 'b', 'c'];
const NEXT = ['d', 'e', 'f'];

for (const what of ['has not authorised the change', 'has withdrawn from it'])
  it(`the change goes on if the operator of the leader ${what}`, () => {
    const cluster = new EpochCluster(OLD, 2, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.lead('c');
    const change = cluster.change(NEXT, 2, ['a', 'b']);
    if (what === 'has withdrawn from it') {
      cluster.authorise(change, ['c']);
      cluster.run(100);
      expect(cluster.input('c', (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
    }
    cluster.authorise(change, ['a', 'b', ...NEXT]);
    cluster.run(60_000);
    expect(NEXT.map((name) => cluster.core(name).status().epoch.number)).toEqual([2, 2, 2]);
  });

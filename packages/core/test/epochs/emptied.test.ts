import { expect, it } from 'vitest';
import { newStoreRecords } from '../../src/signing/storage/records.js';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

it('a cosigner whose volume is emptied after a change of epoch ends at each start, and says how it gets a new store', () => {
  const cluster = new EpochCluster(ABC, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const c = cluster.member('c');
  // The home that `cluster create` wrote comes back with the empty volume, as from a Secret of
  // Kubernetes.
  const first = c.shareSets.map((set) => ({ ...set, chains: set.chains.map((chain) => ({ ...chain })) }));
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
  cluster.run(1000);
  cluster.kill('c');
  c.disk.splice(0, c.disk.length, ...newStoreRecords([]));
  c.storeId = cluster.random(16);
  c.shareSets = first;
  for (let start = 0; start < 3; start++) {
    expect(() => {
      cluster.start('c');
      cluster.run(3000);
    }).toThrow(/^FENCED: the others are done with the change to epoch 2.*members change --renew c/);
    cluster.kill('c');
  }
  expect(cluster.vote('a', 5n)).toBe('signed');
});
